namespace MiniKube.Testing.Host.Sandbox;

internal enum MountKind
{
    /// <summary>A volume whose files the library writes.</summary>
    Files,

    /// <summary>A volume that starts empty and belongs to the program.</summary>
    Scratch,

    /// <summary>The volume of the service account.</summary>
    Account,

    /// <summary>Not a volume: it replaces something of the machine, such as <c>/etc/hosts</c>, wherever that is visible.</summary>
    Replacement,

    /// <summary>The <c>/tmp</c> of a pod that has no volume there. Its entries lead to the machine's.</summary>
    Temporary,
}

/// <param name="Source">On the machine, without symbolic links.</param>
/// <param name="Target">In the sandbox, without symbolic links.</param>
internal sealed record SandboxMount(string Source, string Target, MountKind Kind, bool IsFolder)
{
    /// <summary>As the pod names it.</summary>
    public string Path { get; init; } = Target;

    /// <summary>The target has been resolved, so a link there is a broken one.</summary>
    public bool HasPointIn(string top) =>
        IsFolder ? Directory.Exists(top + Target) : new FileInfo(top + Target) is { Exists: true, LinkTarget: null };
}

/// <summary>The layout of a sandbox, and operations on absolute paths that have no slash at the end.</summary>
internal static class SandboxPaths
{
    /// <summary>Where the unchanged root of the machine is.</summary>
    public const string Machine = "/.machine";

    /// <summary>A folder in memory that is made again for each start of the program.</summary>
    public const string Pod = "/.pod";

    private static readonly EnumerationOptions All = new() { AttributesToSkip = FileAttributes.None, IgnoreInaccessible = true };

    public static bool IsInside(string path, string folder) =>
        path.StartsWith(folder, StringComparison.Ordinal) && (path.Length == folder.Length || path[folder.Length] == '/' || folder == "/");

    public static bool IsBelow(string path, string folder) => path != folder && IsInside(path, folder);

    /// <summary>Creates a folder and its parents without following a link.</summary>
    /// <returns>False if the program has put something else in the way.</returns>
    public static bool MakeFolder(string path)
    {
        if (Path.GetDirectoryName(path) is { } parent && !MakeFolder(parent)) return false;
        if (!Path.Exists(path)) Directory.CreateDirectory(path);
        return new DirectoryInfo(path) is { Exists: true, LinkTarget: null };
    }

    /// <summary>Empty if the folder is missing or unreadable.</summary>
    public static IEnumerable<string> Entries(string folder) =>
        Directory.Exists(folder) ? Directory.EnumerateFileSystemEntries(folder, "*", All) : [];

    /// <summary>The entries of a folder that lead to these paths.</summary>
    public static IEnumerable<string> EntriesToward(string folder, IEnumerable<string> paths) => paths.Where(path => IsBelow(path, folder))
        .Select(path => path.IndexOf('/', folder.Length + 1) is > 0 and var end ? path[..end] : path);
}
