using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>The environment that lets etcdctl reach the store.</summary>
public static class EtcdctlEnvironment
{
    public static string Text(ClusterPlan plan, ClusterPaths paths) => $"""
        export ETCDCTL_API=3
        export ETCDCTL_ENDPOINTS={plan.Addresses.Stores}
        export ETCDCTL_CACERT={paths.PkiFile("etcd/ca.crt")}
        export ETCDCTL_CERT={paths.PkiFile("etcd/healthcheck-client.crt")}
        export ETCDCTL_KEY={paths.PkiFile("etcd/healthcheck-client.key")}

        """;
}
