using MiniKube.Machinery.Limits;

namespace MiniKube.Cli.Mk.Rehearsing.Reading;

/// <summary>Bounds the time and the memory that a compressed file or an archive can take.</summary>
internal static class DumpLimits
{
    public static readonly Limit UnpackedBytes = new("rehearsal-archive", 8L << 30, "bytes")
    {
        Rule = "What the compressed files and archives of `mk rehearse -f` unpack to, including their logs, and 8 KiB for each file. "
            + "More is refused. A folder has no such limit.",
        InKubernetes = "No limit.",
    };

    public static readonly Limit UnpackedFileBytes = new("rehearsal-file-in-archive", 512L << 20, "bytes")
    {
        Rule = "One file of objects that `mk rehearse -f` unpacks, without its logs. More is refused.",
        InKubernetes = "No limit.",
    };

    /// <summary>A string cannot hold much more.</summary>
    public static readonly Limit FileBytes = new("rehearsal-file", 1000L << 20, "bytes")
    {
        Rule = "One plain file of objects that `mk rehearse -f` reads, without its logs. More is refused.",
        InKubernetes = "No limit.",
    };
}
