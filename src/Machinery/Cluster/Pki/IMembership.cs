using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Machinery.Cluster.Pki;

/// <summary>What the certificates of a machine need from the cluster that it has joined.</summary>
internal interface IMembership
{
    /// <summary>The settings that all machines share, as JSON. They are sealed with the keys.</summary>
    string SharedSettings { get; }

    IEnumerable<string> ReadControlPlaneAddresses();

    /// <summary>Has the cluster sign new certificates for a worker, and saves them.</summary>
    /// <param name="node">A client with the node's present identity.</param>
    Task RenewAsync(KubeClient node, CancellationToken cancellationToken);
}
