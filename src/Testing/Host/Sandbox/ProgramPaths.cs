namespace MiniKube.Testing.Host.Sandbox;

/// <summary>The paths of the machine that a program uses, each as it was given and without symbolic links. They exist, and are added
/// before the sandbox is entered.</summary>
internal sealed class ProgramPaths
{
    /// <summary>Without these the program cannot start: its file, its working folder, its interpreter and its script.</summary>
    public HashSet<string> Needed { get; } = [];

    /// <summary>The needed paths, and all that are mentioned in arguments and variables.</summary>
    public HashSet<string> Named { get; } = [];

    /// <summary><c>Entry</c> has no links but its last part, by which a Python finds its virtual environment.</summary>
    public (string Given, string Entry, string Resolved)? Program { get; private set; }

    public string? WorkingFolder { get; private set; }

    public string? Home { get; private set; }

    public void AddProgram(string path)
    {
        Need(path);
        Program = (path, EntryOf(path), SandboxCalls.Resolve(path));
    }

    public void AddWorkingFolder(string path)
    {
        Need(path);
        WorkingFolder = SandboxCalls.Resolve(path);
    }

    public void AddHome(string path)
    {
        Name(path);
        Home = SandboxCalls.Resolve(path);
    }

    public void Need(string path)
    {
        Name(path);
        Needed.UnionWith(Forms(path));
    }

    public void Name(string path) => Named.UnionWith(Forms(path));

    private static string EntryOf(string path) =>
        Path.Join(SandboxCalls.Resolve(Path.GetDirectoryName(path) ?? "/"), Path.GetFileName(path));

    private static string[] Forms(string path) => [path, EntryOf(path), SandboxCalls.Resolve(path)];
}
