using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.Store.Composition;

/// <summary>Keeps a member whose folder was deleted, or whose disk is not mounted, from starting as if it were new. The first member of a
/// cluster would found a second, empty one, and any other would have forgotten its votes.</summary>
internal static class DataMarker
{
    /// <exception cref="ConfigurationException">The member has run before, and has no log.</exception>
    public static void RequireData(StoreOptions options)
    {
        if (File.Exists(options.DataMarkerFile) && Recovery.ReadOwner(options.DataFolder) is null)
            throw new ConfigurationException($"the log of this member is missing from {options.DataFolder}, although it has run before");
    }

    /// <summary>Call it once the log is on disk. A failure is ignored, because a member must start on a full disk.</summary>
    public static void Write(StoreOptions options)
    {
        if (options.DataMarkerFile.Length == 0 || File.Exists(options.DataMarkerFile)) return;
        try
        {
            PemFiles.WritePublic(options.DataMarkerFile, "");
        }
        catch (IOException)
        {
            // The next start tries again.
        }
    }
}
