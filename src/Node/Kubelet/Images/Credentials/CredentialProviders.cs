using MiniKube.Machinery.Client.Events;

namespace MiniKube.Node.Kubelet.Images.Credentials;

/// <summary>The credentials of all providers. Of two entries with the same key, the earlier provider's comes first.</summary>
internal sealed class CredentialProviders(IReadOnlyList<CredentialProvider> providers, IEventRecorder events, ILogger log) : INodeKeyring
{
    public async Task<IReadOnlyList<NodeCredential>> FindAsync(Pod pod, ImageName image, CancellationToken cancellationToken)
    {
        var entries = new List<(RegistryKey Key, NodeCredential Auth)>();
        foreach (var provider in providers)
        {
            try
            {
                entries.AddRange(await provider.ProvideAsync(pod, image, cancellationToken));
            }
            catch (ProviderException e)
            {
                // What the program has printed is only for the node's administrator.
                log.ProviderFailed(image.ToString(), provider.Name, e.Message);
                events.Event(pod, "Warning", "FailedToRetrieveImageCredentials",
                    $"The credential provider {provider.Name} has failed for image \"{image}\"; the kubelet's log has the reason.");
            }
        }
        return PullSecrets.Choose(image, entries);
    }
}
