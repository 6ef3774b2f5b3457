{{- /* The SASL settings of clients and of members in one form, as a map from "client" and "quorum". */ -}}
{{- define "zookeeper.logins" -}}
{{- $name := include "zookeeper.fullname" . -}}
{{- $found := dict -}}
{{- range $kind, $role := dict "client" "client" "quorum" "learner" -}}
{{- $values := get $.Values.auth $kind | default dict -}}
{{- if $values.enabled -}}
{{- $user := get $values (print $role "User") -}}
{{- $users := regexSplit "[,;\\s]+" (coalesce $values.serverUsers $user "zookeeper") -1 | compact -}}
{{- $isClient := eq $kind "client" -}}
{{- $_ := set $found $kind (dict
  "user" ($user | default (first $users))
  "password" (get $values (print $role "Password"))
  "users" $users
  "passwords" (regexSplit "[,;\\s]+" ($values.serverPasswords | default "") -1 | compact)
  "isExisting" (not (empty $values.existingSecret))
  "secret" (tpl ($values.existingSecret | default "") $ | default (printf "%s-%s-auth" $name $kind))
  "passwordKey" (ternary "client-password" "quorum-learner-password" $isClient)
  "passwordsKey" (ternary "server-password" "quorum-server-password" $isClient)
  "enableVariable" (ternary "ZOO_ENABLE_AUTH" "ZOO_ENABLE_QUORUM_AUTH" $isClient)
  "userPrefix" (ternary "ZOO_CLIENT" "ZOO_QUORUM_LEARNER" $isClient)
  "usersPrefix" (ternary "ZOO_SERVER" "ZOO_QUORUM_SERVER" $isClient)) -}}
{{- end -}}
{{- end -}}
{{- toYaml $found -}}
{{- end -}}
