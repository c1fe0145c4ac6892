using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>An API server, with the flags of kube-apiserver.</summary>
public static class ApiServerProcess
{
    public static ProcessSpec Of(int n, ClusterPlan plan, ClusterPaths paths)
    {
        var name = $"apiserver-{n}";
        var (host, port) = plan.Addresses.ApiServer(n);
        return new ProcessSpec
        {
            Name = name,
            Kind = ProcessKind.ApiServer,
            FileName = paths.Binary("mk-apiserver"),
            Address = $"https://{host}:{port}",
            HealthUrl = $"https://{host}:{port}/readyz",
            LogFile = paths.Log(name),
            Environment = DotnetSettings.ApiServer,
            Arguments =
            [
                $"--bind-address={host}",
                $"--advertise-address={host}",
                $"--secure-port={port}",
                $"--etcd-servers={plan.Addresses.Stores}",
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
                $"--service-cluster-ip-range={plan.Spec.ServiceCidrs}",
                $"--control-plane-endpoint={plan.Network.ControlPlane}:{ClusterNetwork.LoadBalancerPort}",
                "--history-retention=30m",
                "--authorization-mode=Node,RBAC",
                $"--encryption-provider-config={paths.EncryptionConfig}",
                "--encryption-provider-config-automatic-reload=true",
            ],
        };
    }
}
