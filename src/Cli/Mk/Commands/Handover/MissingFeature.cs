using System.CommandLine;
using System.CommandLine.Completions;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Commands.Handover;

/// <summary>Finds what a command line uses that kubectl has and mk lacks, by comparing it with both programs' commands.</summary>
internal static class MissingFeature
{
    private static readonly string[] KubectlFormats =
        ["go-template", "go-template-file", "template", "templatefile", "kyaml", "json", "yaml", "plaintext-openapiv2"];

    /// <returns>For example <c>the flag --prune of "apply"</c>. Null if the line is for mk to run, or to refuse.</returns>
    /// <exception cref="CommandLineException">The line also uses something that kubectl lacks, so neither program can run it.</exception>
    public static string? Find(RootCommand root, IReadOnlyList<string> words)
    {
        var line = KubectlLine.Parse(words);
        if (line.Path.Count == 0) return null;
        var name = string.Join(' ', line.Path);
        var command = line.Path.Aggregate<string, Command?>(root, (at, word) => at is null ? null : CommandLine.Subcommand(at, word));
        if (command is null) return $"the command \"{name}\"";
        if (command.Action is null || (line.Arguments is [var first, ..] && CommandLine.Subcommand(command, first) is not null))
            return null;

        List<Option> options = [.. command.Options, .. root.Options.Where(o => o.Recursive)];
        if (FlagOrFormat(line, options) is not { } missing) return null;
        if (line.Flags.FirstOrDefault(f => !line.Command.Has(f.Name)) is { } other)
        {
            throw CommandLine.Find(options, other.Name) is null
                ? CommandLine.UnknownFlag($"mk {name}", other.Name, other.Word)
                : Conflict(missing, other.Name);
        }

        if (name == "logs" && line.Arguments is [var process] && IsProcess(process, root.Kinds))
            throw Conflict(missing, $"the log of {process}");
        return $"{missing} of \"{name}\"";
    }

    private static string? FlagOrFormat(KubectlLine line, List<Option> options)
    {
        if (line.Flags.FirstOrDefault(f => line.Command.Has(f.Name) && CommandLine.Find(options, f.Name) is null) is { } flag)
            return $"the flag {flag.Name}";
        var format = line.ValueOf("--output", "-o")?.Split('=')[0];
        var own = CommandLine.Find(options, "--output")?.GetCompletions(CompletionContext.Empty).Select(c => c.Label).ToList();
        return own is [_, ..] && KubectlFormats.Except(own).Contains(format) ? $"the output format {format}" : null;
    }

    private static CommandLineException Conflict(string ofKubectl, string ofMk) =>
        new($"error: only kubectl has {ofKubectl}, and only mk has {ofMk}, so they cannot be used together");

    private static bool IsProcess(string name, KindTable kinds)
    {
        var paths = ClusterPaths.From(null);
        try
        {
            return File.Exists(paths.SpecFile) && kinds.Open(paths, TimeProvider.System).Processes.Any(p => p.Name == name);
        }
        catch (UnauthorizedAccessException)
        {
            return false; // for this user, the name is that of a pod
        }
    }
}
