using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources.Kubeconfigs;

namespace MiniKube.Cli.Mk.Commands.Verbs.Config;

/// <summary>One run of a subcommand of <c>mk config</c>.</summary>
internal sealed record ConfigAction(KubeconfigSet Files, ParseResult Arguments, IReadOnlyList<string> Names)
{
    /// <param name="print">Returns the output.</param>
    public static Command Reading(Command command, Func<ConfigAction, string> print, string? names = null) =>
        Build(command, names, (paths, arguments, words) => print(new ConfigAction(new KubeconfigSet(paths), arguments, words)));

    /// <param name="change">Changes the files in memory, and returns the line to print once they are written.</param>
    public static Command Writing(Command command, string names, Func<ConfigAction, string> change) => Build(command, names,
        (paths, arguments, words) => KubeconfigWriter.Change(paths, files => change(new ConfigAction(files, arguments, words))) + "\n");

    public static Option<string?> Text(string name, string description) => new(name) { Description = description };

    public static Option<bool> Flag(string name, string description) => new(name) { Description = description };

    /// <exception cref="CommandException">There is another number of arguments.</exception>
    public IReadOnlyList<string> Exactly(int count) =>
        Names.Count == count ? Names : throw new CommandException($"Unexpected args: [{string.Join(' ', Names)}]");

    public bool Has(Option option) => Arguments.GetResult(option) is { Implicit: false };

    /// <summary>Copies each option that is given to the member with its name.</summary>
    public void Copy(JsonObject entry, params ReadOnlySpan<Option<string?>> options)
    {
        foreach (var option in options)
        {
            if (Has(option)) entry[option.Name[2..]] = Arguments.GetValue(option) ?? "";
        }
    }

    /// <summary>Stores the content or the path of a file that an option names, if the option is given. As in kubectl, the path is relative
    /// if the file is in or below the folder of the kubeconfig.</summary>
    public void CopyFile(string section, string name, Option<string?> option, bool embeds)
    {
        if (!Has(option)) return;
        var (entry, member, file) = (Files.FindOrAdd(section, name), option.Name[2..], Arguments.GetValue(option));
        entry.Remove(member);
        if (string.IsNullOrEmpty(file)) return;
        entry.Remove($"{member}-data");
        if (!embeds) entry[member] = Relative(Files.FileOf(section, name)!.Absolute(".")!, Path.GetFullPath(file));
        else if (File.Exists(file)) entry[$"{member}-data"] = Convert.ToBase64String(File.ReadAllBytes(file));
        else throw new CommandException($"could not stat {member} file {file}: stat {file}: no such file or directory");
    }

    private static string Relative(string folder, string file) =>
        Path.GetRelativePath(folder, file) is var relative && relative.StartsWith("../", StringComparison.Ordinal) ? file : relative;

    private static Command Build(Command command, string? names, Func<IReadOnlyList<string>, ParseResult, string[], string> run)
    {
        var kubeconfig = new Option<string?>("--kubeconfig") { Description = "path to the kubeconfig file", HelpName = "FILE" };
        var words = Words.Argument("ARGUMENTS", names ?? "");
        command.Options.Add(kubeconfig);
        if (names is not null) command.Arguments.Add(words);
        command.SetAction(async (arguments, _) =>
        {
            var given = names is null ? [] : arguments.GetValue(words) ?? [];
            await Console.Out.WriteAsync(run(KubeconfigSet.Paths(arguments.GetValue(kubeconfig)), arguments, given),
                CancellationToken.None);
            return 0;
        });
        return command;
    }
}
