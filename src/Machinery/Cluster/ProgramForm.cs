using System.Formats.Tar;
using System.IO.Compression;
using System.Runtime.InteropServices;

namespace MiniKube.Machinery.Cluster;

/// <summary>How the programs were compiled, and so where their files are: assemblies for a .NET runtime, or one native executable.
/// </summary>
public closed class ProgramForm
{
    private protected ProgramForm()
    {
    }

    public static ProgramForm Current { get; } = AppContext.GetData("MiniKube.Build") is string build
        ? NativeForm.OfThisProcess(build)
        : new AssemblyForm();

    /// <summary>Has each program under its own name. It may not exist before <see cref="Provide"/> is called.</summary>
    public abstract string Folder { get; }

    /// <summary>Empty if it is unknown.</summary>
    public abstract string Commit { get; }

    /// <summary>Identifies the native executable; null in the other form.</summary>
    public virtual string? NativeBuild => null;

    /// <summary>The installation of .NET that runs this process; null if it needs none.</summary>
    public virtual string? DotnetRoot => null;

    /// <summary>Must be called with the path of a program before that is started, or written where something else will start it.
    /// Does nothing for a path outside <see cref="Folder"/>.</summary>
    /// <returns>The same path.</returns>
    /// <exception cref="ClusterException">The folder could not be made.</exception>
    public virtual string Provide(string path) => path;

    /// <summary>The path by which another of our programs can be started now.</summary>
    /// <exception cref="ClusterException">Its folder could not be made.</exception>
    public string Sibling(string name) => Provide(Path.Combine(Folder, name));

    /// <summary>Keeps other builds from deleting <see cref="Folder"/> while this script names it.</summary>
    public virtual void KeepFor(string script)
    {
    }

    /// <summary>Adds what hints cannot tell from <see cref="Folder"/>.</summary>
    internal virtual Invocation Describe(Invocation invocation) => invocation;
}

/// <summary>The form of a source tree, of the .NET tool and of <c>./mk package --quick</c>.</summary>
internal sealed class AssemblyForm : ProgramForm
{
    public override string Folder => AppContext.BaseDirectory.TrimEnd(Path.DirectorySeparatorChar);

    /// <summary>It is in a file, so that a new commit compiles nothing.</summary>
    public override string Commit =>
        Path.Combine(Folder, "mk.commit") is var file && File.Exists(file) ? File.ReadAllText(file).Trim() : "";

    public override string DotnetRoot => Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory());
}

/// <summary>One executable, which runs the program that it is named after. In a package it has a link for each beside it. Without
/// these links, it runs the programs from a copy in a <see cref="BuildFolder"/>.</summary>
internal sealed class NativeForm : ProgramForm
{
    public const string FileName = "mk";

    private readonly string _executable;
    private readonly BuildFolder _build;
    private readonly bool _isAlone;
    private readonly Lazy<bool> _installation;

    /// <param name="executable">The path of the running file, without links.</param>
    public NativeForm(string executable, BuildFolder build)
    {
        var beside = Path.GetDirectoryName(executable)!;
        (_executable, _build) = (executable, build);
        _isAlone = Path.GetFileName(executable) != FileName
            || build.Links.Any(name => new FileInfo(Path.Combine(beside, name)).LinkTarget != FileName);
        _installation = new(build.Install);
        Folder = _isAlone ? build.Binaries : beside;
    }

    public override string Folder { get; }

    public override string Commit => AppContext.GetData("MiniKube.GitCommit") as string ?? "";

    public override string NativeBuild => _build.Id;

    public static NativeForm OfThisProcess(string build)
    {
        // Unlike its path, this leads to the running file even after that has been replaced or deleted.
        const string running = "/proc/self/exe";
        var programs = ((string)AppContext.GetData("MiniKube.Programs")!).Split(' ');
        var home = BuildFolder.HomeOf(Environment.IsPrivilegedProcess, Environment.GetEnvironmentVariable,
            Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify));
        return new(Environment.ProcessPath ?? running, new BuildFolder(home, build, running, programs, EmbeddedFiles()));
    }

    public override string Provide(string path)
    {
        if (_isAlone && $"{path}/".StartsWith($"{Folder}/", StringComparison.Ordinal)) _ = _installation.Value;
        return path;
    }

    public override void KeepFor(string script)
    {
        if (_installation.IsValueCreated) _build.KeepFor(script);
    }

    internal override Invocation Describe(Invocation invocation)
    {
        // In a source tree, the folder is artifacts/native/RUNTIME, and ./mk would start the other form.
        var examples = _isAlone ? _build.Examples : Path.GetFullPath("../../../deploy/examples", Folder);
        var isPackage = !_isAlone && Path.GetFileName(Folder) == "lib";
        return isPackage ? invocation : invocation with { Known = (_executable, examples) };
    }

    private static IEnumerable<(string Name, Stream Content)> EmbeddedFiles()
    {
        var open = (Func<Stream>)AppContext.GetData("MiniKube.Texts")!;
        using var archive = new TarReader(new GZipStream(open(), CompressionMode.Decompress));
        while (archive.GetNextEntry() is { } entry)
        {
            if (entry.EntryType == TarEntryType.RegularFile) yield return (entry.Name, entry.DataStream ?? Stream.Null);
        }
    }
}
