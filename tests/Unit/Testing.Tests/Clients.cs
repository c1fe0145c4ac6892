using k8s;

namespace MiniKube.Testing.Tests;

/// <summary>Clients of the official library. The caller disposes them.</summary>
internal static class Clients
{
    /// <summary>A client of the administrator.</summary>
    public static Kubernetes Client(this TestCluster cluster) => For(cluster.KubeconfigPath);

    public static Kubernetes Client(this TestUser user) => For(user.KubeconfigPath);

    private static Kubernetes For(string kubeconfig) => new(KubernetesClientConfiguration.BuildConfigFromConfigFile(kubeconfig));
}
