namespace MiniKube.Node.Kubelet.Images;

/// <summary>Credentials for a registry that do not come from a pull secret.</summary>
/// <param name="Account">Identifies the service account for which they were issued. Null if they are for all pods of the node.</param>
internal sealed record NodeCredential(Cri.AuthConfig Auth, Cri.AuthConfig? Account = null);

/// <summary>A source of the node's own credentials. Thread-safe.</summary>
internal interface INodeKeyring
{
    /// <summary>The credentials that fit the image, the most exact first. A source that fails reports that itself, and returns none.
    /// </summary>
    Task<IReadOnlyList<NodeCredential>> FindAsync(Pod pod, ImageName image, CancellationToken cancellationToken);
}
