using System.Text.RegularExpressions;
using MiniKube.Machinery.Hosting;

namespace MiniKube.Machinery.Cluster;

/// <summary>Commands and paths for hints, as the user can type them in the current folder. All are quoted for a shell.</summary>
public static class Installation
{
    private static readonly AsyncLocal<bool> IsWithoutRoot = new();

    /// <summary><c>mk</c> if that is this program on the <c>PATH</c>, else a path such as <c>./mk</c>.</summary>
    public static string Command => Invocation.Current().Command;

    /// <summary>For commands that need root: starts with <c>sudo</c>, unless the user is logged in as root.</summary>
    public static string RootCommand => Current().RootCommand;

    /// <summary>The folder with the examples.</summary>
    public static string Examples => Invocation.Current().Examples;

    /// <summary>Replaces <c>mk</c> in the commands of a message by <see cref="Command"/> or <see cref="RootCommand"/>. A command starts
    /// the text, or follows a backtick, a colon, a semicolon or <c>&amp;&amp;</c>. Text in quotes is left alone.</summary>
    public static string Hint(string text) => text.Contains("mk ", StringComparison.Ordinal) ? Current().Hint(text) : text;

    /// <param name="command">The words after <c>mk</c>, such as <c>drill run</c>.</param>
    public static bool NeedsRoot(string command) => Invocation.NeedsRoot(command);

    public static string Quote(string word) => Invocation.Quote(word);

    /// <summary>From here on in this flow of control, hints are about a cluster that needs no root, and never start with <c>sudo</c>.
    /// </summary>
    public static void OmitSudo() => IsWithoutRoot.Value = true;

    private static Invocation Current() => IsWithoutRoot.Value ? Invocation.Current() with { NeedsSudo = false } : Invocation.Current();
}

/// <summary>How this program was started.</summary>
/// <param name="Binaries">The folder with the executables: <c>lib</c> in a package, <c>builds/ID/lib</c> in the Debian package,
/// <c>artifacts/bundle</c> in a source tree.</param>
/// <param name="Folder">The current folder; null if it has been deleted.</param>
/// <param name="SearchPath">The value of <c>PATH</c>.</param>
internal sealed partial record Invocation(string Binaries, string? Folder, string SearchPath)
{
    /// <summary>The folders that sudo searches on every distribution.</summary>
    private static readonly string[] SystemFolders = ["/usr/bin", "/bin", "/usr/sbin", "/sbin"];

    /// <summary>Generated from what the commands declare, because other programs than <c>mk</c> print hints too.</summary>
    private static readonly string[] RootCommands =
        [.. typeof(Invocation).Assembly.ReadText("root-commands.txt").Split('\n').Where(line => line is [not '#', ..])];

    public bool NeedsSudo { get; init; }

    /// <summary>The link through which the .NET tool was started. Its target has a much longer path.</summary>
    public string? Launcher { get; init; }

    /// <summary>The file that users start and the folder with the examples, if they are not found above the executables.</summary>
    public (string Entry, string Examples)? Known { get; init; }

    public string Command => Entry is not { } entry || FolderOnPath(entry) is not null ? "mk" : Typed(Launcher ?? entry);

    public string RootCommand => !NeedsSudo || Entry is not { } entry ? Command : "sudo " + FolderOnPath(entry) switch
    {
        null => Command,
        var folder => SystemFolders.Contains(folder, StringComparer.Ordinal) ? "mk" : Typed(Path.Combine(folder, "mk")),
    };

    /// <summary>The containers of compose have the source tree as their current folder.</summary>
    public string Examples => Home is { } home ? Quote(Relative(home.Examples)) : "deploy/examples";

    /// <summary>The file that users start; null in a container and in the output folder of a single project.</summary>
    private string? Entry => Home?.Entry;

    private (string Entry, string Examples)? Home =>
        Known ?? Find("..", "examples") ?? Find("../..", "deploy/examples") ?? Find("../../..", "examples");

    public static Invocation Current() => ProgramForm.Current.Describe(From(ProgramForm.Current.Folder));

    private static Invocation From(string binaries) => new(binaries, CurrentFolder(), Environment.GetEnvironmentVariable("PATH") ?? "")
    {
        NeedsSudo = !Environment.IsPrivilegedProcess || Environment.GetEnvironmentVariable("SUDO_UID") is not (null or "" or "0"),
        Launcher = Environment.GetEnvironmentVariable("MK_LAUNCHER") is ['/', ..] launcher ? Path.GetFullPath(launcher) : null,
    };

    public string Hint(string text) => CommandInText().Replace(text, match =>
        match.Groups["quoted"].Success ? match.Value : NeedsRoot(text[(match.Index + "mk ".Length)..]) ? RootCommand : Command);

    private (string Entry, string Examples)? Find(string up, string examples)
    {
        var root = Path.GetFullPath(up, Binaries);
        var (entry, folder) = (Path.Combine(root, "mk"), Path.Combine(root, examples));
        return File.Exists(entry) && Directory.Exists(folder) ? (entry, folder) : null;
    }

    /// <summary>Null if the shell would find no <c>mk</c>, or another one.</summary>
    private string? FolderOnPath(string entry) =>
        SearchPath.Split(':').FirstOrDefault(f => f.StartsWith('/') && File.Exists(Path.Combine(f, "mk"))) is { } folder
        && File.Exists(entry) && string.Equals(Target(Path.Combine(folder, "mk")), Target(entry), StringComparison.Ordinal)
            ? folder
            : null;

    private static string Target(string file) => File.ResolveLinkTarget(file, returnFinalTarget: true)?.FullName ?? Path.GetFullPath(file);

    private string Typed(string program)
    {
        var folder = Relative(Path.GetDirectoryName(program)!);
        return $"{Quote(folder)}/{Quote(Path.GetFileName(program))}";
    }

    /// <summary>Relative if the path is in the current folder, unless that is the root.</summary>
    private string Relative(string path) =>
        Folder is not null && (path + "/").StartsWith(Folder + "/", StringComparison.Ordinal) ? Path.GetRelativePath(Folder, path) : path;

    public static bool NeedsRoot(string command) =>
        RootCommands.Any(line => After(line, command) is { } next && !char.IsLetterOrDigit(next) && next != '_')
        && !RootCommands.Any(line => line is ['!', .. var exception] && After(exception, command) is not (null or '='));

    /// <summary>The character that follows the words, or a space at the end; null if the text does not start with them.</summary>
    private static char? After(string words, string text) =>
        !text.StartsWith(words, StringComparison.Ordinal) ? null : text.Length > words.Length ? text[words.Length] : ' ';

    public static string Quote(string word) =>
        PlainWord().IsMatch(word) ? word : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static string? CurrentFolder()
    {
        try
        {
            return Environment.CurrentDirectory;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    [GeneratedRegex(@"\A[\w./+@-]+\z")]
    private static partial Regex PlainWord();

    [GeneratedRegex(@"(?<quoted> (?:'[^']*'|\\')+|""[^""]*"")|(?<=^|`|[:;] |&& )mk(?= [a-z])")]
    private static partial Regex CommandInText();
}
