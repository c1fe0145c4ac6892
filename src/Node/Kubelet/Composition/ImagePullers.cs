using MiniKube.Node.Kubelet.Cleanup;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Files;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Images.Credentials;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Protections.Turns;
using MiniKube.Node.Kubelet.Protections.VerifiedPulls;
using MiniKube.Node.Kubelet.Recovery;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Types.Projected;

namespace MiniKube.Node.Kubelet.Composition;

/// <summary>Composes the way in which images get to the node.</summary>
internal static class ImagePullers
{
    /// <param name="repair">Null unless the runtime is the node's own containerd.</param>
    public static ImagePuller New(KubeletParts parts, IReferencedObjects objects, TokenSource tokens, ImageCollector unused,
        ImageRepair? repair)
    {
        var access = new ImageAccess(parts.Paths.ImageAccess) { Verification = parts.Settings.Pods.Verification };
        var backOff = new BackOff(TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(5), parts.Time);
        var slots = parts.Settings.MultiTenant ? new PullSlots { Waits = new(parts.Events, parts.Time) } : null;
        var files = new DockerConfigFiles(DockerConfigFiles.StandardFiles(parts.Paths.Root), parts.Log);
        var pulls = Pulls(parts, access, unused, repair);
        return new ImagePuller(parts.Runtime, objects, backOff, parts.Events, parts.Time, slots, access, pulls)
        {
            Keyrings = [files, Providers(parts, tokens)],
            HostsOf = registry => HostsOf(registry, parts),
            MultiTenant = parts.Settings.MultiTenant,
        };
    }

    /// <summary>A file that cannot be read does not prevent the pull, because containerd may understand it.</summary>
    private static IReadOnlyList<RegistryHost> HostsOf(string registry, KubeletParts parts)
    {
        if (parts.Settings.RegistryMirrorsDir is not { } folder)
            return [];

        try
        {
            return RegistryHost.For(registry, folder);
        }
        catch (Exception e) when (e is InvalidDataException or UriFormatException or IOException or UnauthorizedAccessException)
        {
            parts.Log.MirrorsUnknown(registry, e.Message);
            return [];
        }
    }

    private static IImagePulls Pulls(KubeletParts parts, ImageAccess access, ImageCollector unused, ImageRepair? repair)
    {
        if (repair is null) return new RuntimePulls(parts.Runtime, access);
        if (parts.Settings.RegistryConfigDir is not { } folder) return new RepairedPulls(new RuntimePulls(parts.Runtime, access), repair);

        var shares = new ImageShares(parts.Channel, unused, HasRoom);
        return new MeasuredPulls(new RegistryPulls(parts.Channel, access, folder, shares, parts.Time) { Repair = repair },
            parts.RuntimeMetrics);

        bool HasRoom(DiskUsage reserve) => NodePressures.HasRoomForImages(parts.Room.Read(), parts.Settings.Thresholds, reserve);
    }

    private static CredentialProviders Providers(KubeletParts parts, TokenSource tokens)
    {
        var accounts = new PodAccounts(parts.Client.Resource<ServiceAccount>().GetAsync, tokens);
        var program = new ProviderProgram(parts.Metrics, parts.Time);
        var providers = parts.Settings.CredentialProviders.Select(c => new CredentialProvider(c, program, accounts, parts.Time));
        return new CredentialProviders([.. providers], parts.Events, parts.Log);
    }
}
