using System.CommandLine;
using System.Diagnostics;
using System.Text.RegularExpressions;

namespace MiniKube.Architecture.Tests.Surface;

/// <summary>Finds out which commands and flags the executables have.</summary>
internal static partial class CommandLines
{
    /// <summary>The commands and flags of <c>mk</c> under all their names, including hidden ones.</summary>
    public static IEnumerable<Entry> OfMk(string assembly)
    {
        var mk = BuiltAssembly.Load(assembly);
        var kinds = mk.GetType("MiniKube.Cli.Mk.Kinds.MkKinds", throwOnError: true)!.GetProperty("Table")!.GetValue(null);
        var tree = mk.GetType("MiniKube.Cli.Mk.Commands.CommandTree", throwOnError: true)!;
        return Walk("mk", (Command)tree.GetMethod("Build")!.Invoke(null, [TimeProvider.System, kinds])!, []);
    }

    /// <summary>The flags that the help of a component's command lists.</summary>
    public static async Task<IEnumerable<Entry>> OfComponentAsync(string folder, string command)
    {
        var (exitCode, help) = await AskForHelpAsync(folder, command, []);
        Assert.True(exitCode == 0, $"{command}: {help}");
        return ListedFlag().Matches(help).SelectMany(m => m.Groups["flag"].Captures).Select(c => new Entry(command, c.Value))
            .Append(new Entry(command, ""));
    }

    /// <summary>Components refuse unknown commands and flags before they print their help, and do not look at the values.</summary>
    public static async Task<(int ExitCode, string Text)> AskForHelpAsync(string folder, string command, IEnumerable<string> flags)
    {
        var words = command.Split(' ');
        string[] arguments = [.. words[1..], .. flags.Select(f => f.Contains('=', StringComparison.Ordinal) ? f : f + "=1"), "--help"];
        using var process = Process.Start(new ProcessStartInfo(Path.Combine(folder, words[0]), arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var texts = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        return (process.ExitCode, string.Concat(texts));
    }

    private static IEnumerable<Entry> Walk(string path, Command command, IEnumerable<Option> inherited)
    {
        Option[] options = [.. inherited, .. command.Options];
        var passedOn = command is RootCommand ? options.Where(o => o.ValueType != typeof(void) && o.Action is null) : options;
        return options.SelectMany(o => o.Aliases.Append(o.Name)).Append("").Select(flag => new Entry(path, flag))
            .Concat(command.Subcommands.SelectMany(c => c.Aliases.Append(c.Name).SelectMany(name => Walk($"{path} {name}", c, passedOn))));
    }

    [GeneratedRegex(@"^ +((?<flag>-\w), )?(?!--help\b)(?<flag>--[\w.-]+)", RegexOptions.Multiline)]
    private static partial Regex ListedFlag();
}
