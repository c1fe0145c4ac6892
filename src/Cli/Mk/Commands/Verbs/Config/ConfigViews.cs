using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources.Kubeconfigs;
using MiniKube.Machinery.Api.KubeConfigs;

namespace MiniKube.Cli.Mk.Commands.Verbs.Config;

/// <summary>The subcommands of <c>mk config</c> that only read.</summary>
internal static class ConfigViews
{
    private static readonly string[] Embeddable = ["certificate-authority", "client-certificate", "client-key"];

    public static Command View()
    {
        var raw = ConfigAction.Flag("--raw", "display raw certificate data and secrets");
        var minify = ConfigAction.Flag("--minify", "remove all information not used by the current context");
        var flatten = ConfigAction.Flag("--flatten", "embed certificates and keys, so that the output is a self-contained file");
        var context = ConfigAction.Text("--context", "with --minify, the context to keep");
        var merge = new Option<bool>("--merge") { Description = "merge all kubeconfig files", DefaultValueFactory = _ => true };
        var output = OutputOption.Create();
        var command = new Command("view", "Display merged kubeconfig settings") { raw, minify, flatten, context, merge, output };
        return ConfigAction.Reading(command, run =>
        {
            if (!run.Arguments.GetValue(merge) && run.Files.Files.Count > 1)
                throw new CommandException("if merge==false a precise file must be specified");
            var config = run.Files.Merged();
            if (run.Arguments.GetValue(minify)) Minify(config, run.Arguments.GetValue(context) ?? config.CurrentContext);
            foreach (var section in KubeConfigDocument.Sections)
            {
                foreach (var (name, entry) in config.Section(section))
                {
                    if (run.Arguments.GetValue(flatten)) Embed(entry!.AsObject(), run.Files.FileOf(section, name)!);
                    else if (!run.Arguments.GetValue(raw)) Redact(entry!.AsObject());
                }
            }

            var form = KubeconfigWriter.FileForm(config);
            if (form["preferences"] is JsonObject { Count: 0 }) form.Remove("preferences");
            return OutputOption.Format(run.Arguments.GetValue(output) is [_, ..] format ? format : "yaml", form,
                _ => throw new CommandException("a kubeconfig has no resource name"));
        });
    }

    public static Command CurrentContext() => ConfigAction.Reading(new Command("current-context", "Display the current-context"),
        run => (run.Files.CurrentContext ?? throw new CommandException("current-context is not set")) + "\n");

    public static Command Names(string section) => ConfigAction.Reading(
        new Command($"get-{section}", $"Display {section} defined in the kubeconfig"),
            run => Lines(run.Files.Names(section).Prepend("NAME")));

    public static Command Contexts()
    {
        var output = new Option<string?>("--output", "-o") { Description = "output format: name", HelpName = "FORMAT" };
        var noHeaders = ConfigAction.Flag("--no-headers", "do not print headers");
        return ConfigAction.Reading(new Command("get-contexts", "Describe one or many contexts") { output, noHeaders }, run =>
        {
            var format = run.Arguments.GetValue(output);
            if (format is not (null or "" or "name"))
                throw new CommandException(
                    $"--output {format} is not available in mk config get-contexts; resetting to default output format");
            var known = run.Files.Names(KubeConfigDocument.Contexts);
            var names = (run.Names.Count == 0 ? known : run.Names.Where(known.Contains)).Order(StringComparer.Ordinal);
            var text = format == "name" ? Lines(names) : TextTable.LikeKubectl(["CURRENT", "NAME", "CLUSTER", "AUTHINFO", "NAMESPACE"],
                names.Select(n => Row(run.Files, n)), withHeader: !run.Arguments.GetValue(noHeaders));
            if (run.Names.Except(known).FirstOrDefault() is not { } unknown) return text;
            Console.Out.Write(text);
            throw new CommandException($"context {unknown} not found");
        }, "NAME...");
    }

    private static string[] Row(KubeconfigSet files, string name)
    {
        var context = files.FileOf(KubeConfigDocument.Contexts, name)!.Context(name)!;
        return [name == files.CurrentContext ? "*" : "", name, context.Cluster ?? "", context.User ?? "", context.Namespace ?? ""];
    }

    private static string Lines(IEnumerable<string> lines) => string.Concat(lines.Select(line => line + "\n"));

    private static void Minify(KubeConfigDocument config, string? name)
    {
        if (string.IsNullOrEmpty(name)) throw new CommandException("current-context must exist in order to minify");
        config.Root[KubeConfigDocument.Current] = name;
        Keep(config, KubeConfigDocument.Contexts, name);
        var context = config.Context(name)!;
        Keep(config, KubeConfigDocument.Clusters, context.Cluster);
        Keep(config, KubeConfigDocument.Users, context.User);
    }

    private static void Keep(KubeConfigDocument config, string section, string? name)
    {
        var kept = new JsonObject();
        if (!string.IsNullOrEmpty(name))
            kept[name] = config.Section(section)[name]?.DeepClone() ?? throw new CommandException($"cannot locate {section[..^1]} {name}");
        config.Root[section] = kept;
    }

    private static void Embed(JsonObject entry, KubeConfigDocument origin)
    {
        foreach (var member in Embeddable)
        {
            if (origin.Absolute(entry[member]?.ToString()) is not { } file) continue;
            if ($"{entry[$"{member}-data"]}".Length > 0) throw new CommandException("cannot have values for both path and contents");
            entry[$"{member}-data"] = Convert.ToBase64String(File.ReadAllBytes(file));
            entry.Remove(member);
        }
    }

    private static void Redact(JsonObject entry)
    {
        foreach (var (member, _) in entry.Where(m => $"{m.Value}".Length > 0).ToList())
        {
            if (member.EndsWith("-data", StringComparison.Ordinal)) entry[member] = "DATA+OMITTED";
            else if (member is "token" or "password") entry[member] = "REDACTED";
        }
    }
}
