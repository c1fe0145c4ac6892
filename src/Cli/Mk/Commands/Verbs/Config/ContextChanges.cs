using System.CommandLine;
using static MiniKube.Machinery.Api.KubeConfigs.KubeConfigDocument;

namespace MiniKube.Cli.Mk.Commands.Verbs.Config;

/// <summary><c>mk config use-context</c>, <c>set-context</c> and <c>rename-context</c>.</summary>
internal static class ContextChanges
{
    public static Command Use()
    {
        var command = new Command("use-context", "Set the current-context in a kubeconfig file") { Aliases = { "use" } };
        return ConfigAction.Writing(command, "NAME", run =>
        {
            var name = run.Exactly(1)[0];
            if (name.Length == 0) throw new CommandException("empty context names are not allowed");
            if (run.Files.Find(Contexts, name) is null) throw new CommandException($"no context exists with the name: \"{name}\"");
            run.Files.SetCurrentContext(name);
            return $"Switched to context \"{name}\".";
        });
    }

    public static Command Set()
    {
        var current = ConfigAction.Flag("--current", "modify the current context");
        var cluster = ConfigAction.Text("--cluster", "cluster for the context entry");
        var user = ConfigAction.Text("--user", "user for the context entry");
        var ns = new Option<string?>("--namespace", "-n") { Description = "namespace for the context entry" };
        var command = new Command("set-context", "Set a context entry in kubeconfig") { current, cluster, user, ns };
        return ConfigAction.Writing(command, "NAME, unless --current is given", run =>
        {
            var name = (run.Names.Count == 0 ? "" : run.Exactly(1)[0], run.Arguments.GetValue(current)) switch
            {
                ("", true) => run.Files.CurrentContext ?? throw new CommandException("no current context is set"),
                ("", false) => throw new CommandException("you must specify a non-empty context name or --current"),
                (_, true) => throw new CommandException("you cannot specify both a context name and --current"),
                var (given, _) => given,
            };
            var outcome = run.Files.Find(Contexts, name) is null ? "created" : "modified";
            run.Copy(run.Files.FindOrAdd(Contexts, name), cluster, user, ns);
            return $"Context \"{name}\" {outcome}.";
        });
    }

    public static Command Rename() => ConfigAction.Writing(new Command("rename-context", "Rename a context"), "NAME NEW_NAME", run =>
    {
        var (name, renamed, files) = (run.Exactly(2)[0], run.Names[1], run.Files);
        if (renamed.Length == 0) throw new CommandException("You must specify a new non-empty context name");
        var contexts = files.FileOf(Contexts, name)?.Section(Contexts)
            ?? throw new CommandException($"cannot rename the context \"{name}\", it's not in {files.Default.File}");
        if (files.FileOf(Contexts, renamed) is { } other)
            throw new CommandException($"cannot rename the context \"{name}\", the context \"{renamed}\" already exists in {other.File}");
        contexts[renamed] = contexts[name]!.DeepClone();
        contexts.Remove(name);
        if (files.CurrentContext == name) files.SetCurrentContext(renamed);
        return $"Context \"{name}\" renamed to \"{renamed}\".";
    });
}
