using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>An API server, with the flags of kube-apiserver.</summary>
public static class ApiServerProcess
{
    public static ProcessSpec Of(int n, ClusterSpec spec, ClusterPaths paths)
    {
        var name = $"apiserver-{n}";
        var port = ClusterNetwork.ApiServerPort(n);
        return new ProcessSpec
        {
            Name = name,
            Kind = ProcessKind.ApiServer,
            FileName = paths.Binary("mk-apiserver"),
            Address = $"https://{spec.Network.ControlPlane}:{port}",
            HealthUrl = $"https://{spec.Network.ControlPlane}:{port}/readyz",
            LogFile = paths.Log(name),
            Environment = RuntimeSettings.Server,
            Arguments =
            [
                $"--bind-address={spec.Network.ControlPlane}",
                $"--advertise-address={spec.Network.ControlPlane}",
                $"--secure-port={port}",
                $"--etcd-servers={ClusterNetwork.StoreEndpoints(spec.Stores)}",
                $"--etcd-cafile={paths.PkiFile("etcd/ca.crt")}",
                $"--etcd-certfile={paths.PkiFile("apiserver-etcd-client.crt")}",
                $"--etcd-keyfile={paths.PkiFile("apiserver-etcd-client.key")}",
                $"--tls-cert-file={paths.PkiFile("apiserver.crt")}",
                $"--tls-private-key-file={paths.PkiFile("apiserver.key")}",
                $"--client-ca-file={paths.PkiFile("ca.crt")}",
                $"--kubelet-client-certificate={paths.PkiFile("apiserver-kubelet-client.crt")}",
                $"--kubelet-client-key={paths.PkiFile("apiserver-kubelet-client.key")}",
                $"--kubelet-certificate-authority={paths.PkiFile("ca.crt")}",
                $"--requestheader-client-ca-file={paths.PkiFile("front-proxy-ca.crt")}",
                "--requestheader-allowed-names=front-proxy-client",
                $"--proxy-client-cert-file={paths.PkiFile("front-proxy-client.crt")}",
                $"--proxy-client-key-file={paths.PkiFile("front-proxy-client.key")}",
                $"--service-account-key-file={paths.PkiFile("sa.pub")}",
                $"--service-account-signing-key-file={paths.PkiFile("sa.key")}",
                $"--service-account-issuer=https://kubernetes.default.svc.{ClusterNetwork.ClusterDomain}",
                $"--service-cluster-ip-range={ClusterNetwork.ServiceCidr}",
                $"--control-plane-endpoint={spec.Network.ControlPlane}:{ClusterNetwork.LoadBalancerPort}",
                "--history-retention=30m",
                "--authorization-mode=Node,RBAC",
                $"--encryption-provider-config={paths.EncryptionConfig}",
                "--encryption-provider-config-automatic-reload=true",
            ],
        };
    }
}
