namespace MiniKube.EndToEnd.Tests.Machine;

/// <summary>A pod that uses the folders of its node as log shippers, CSI drivers and CNI installers do.</summary>
public static class NodeFolderCheck
{
    /// <summary>Needs kubectl. Fails unless the pod succeeds, and deletes it.</summary>
    public const string Script = """
        kubectl apply -f - <<'END' || exit
        apiVersion: v1
        kind: Pod
        metadata: {name: folders}
        spec:
          restartPolicy: Never
          containers:
          - name: c
            image: busybox:1.35
            env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}]
            command:
            - sh
            - -exc
            - |
              echo marker
              test -f /var/log/pods/*_folders_$POD/c/0.log
              timeout 200 sh -c 'until grep -qs "stdout F marker$" /var/log/containers/folders_*_c-*.log; do sleep 0.2; done'
              if touch /var/log/pods/written; then exit 1; fi
              ls -d /kubelet/pods/$POD /kubelet/plugins /kubelet/plugins_registry /net.d/*.conflist /opt/cni/bin/loopback
            volumeMounts:
            - {name: log, mountPath: /var/log, readOnly: true}
            - {name: kubelet, mountPath: /kubelet, mountPropagation: HostToContainer}
            - {name: net, mountPath: /net.d}
            - {name: opt, mountPath: /opt, readOnly: true}
          volumes:
          - {name: log, hostPath: {path: /var/log}}
          - {name: kubelet, hostPath: {path: /var/lib/kubelet, type: Directory}}
          - {name: net, hostPath: {path: /etc/cni/net.d, type: Directory}}
          - {name: opt, hostPath: {path: /opt, type: Directory}}
        END
        until phase=$(kubectl get pod folders -o jsonpath={.status.phase} | grep -E 'Succeeded|Failed'); do sleep 1; done
        [ "$phase" = Succeeded ] || { kubectl describe pod folders; kubectl logs folders; exit 1; }
        kubectl delete pod folders
        """;
}
