namespace MiniKube.Testing;

/// <summary>A user or a service account of a <see cref="TestCluster"/>. It has the permissions that RBAC gives it.</summary>
public sealed class TestUser
{
    internal TestUser(string name, string kubeconfigPath, Func<TestCluster, CancellationToken, Task<TestUser>> createIn) =>
        (Name, KubeconfigPath, CreateIn) = (name, kubeconfigPath, createIn);

    /// <summary>The name that the API server sees. For a service account, it is <c>system:serviceaccount:NAMESPACE:NAME</c>.</summary>
    public string Name { get; }

    /// <summary>A kubeconfig with the user's credentials. It is deleted with the cluster.</summary>
    public string KubeconfigPath { get; }

    /// <summary>Makes the same user in another cluster.</summary>
    internal Func<TestCluster, CancellationToken, Task<TestUser>> CreateIn { get; }

    /// <summary>Returns <see cref="Name"/>.</summary>
    public override string ToString() => Name;
}
