using System.CommandLine;
using System.Text.RegularExpressions;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Commands.Verbs.Changing;

/// <summary><c>mk set env TYPE/NAME KEY=VALUE... KEY-...</c>.</summary>
internal sealed partial class SetEnvCommand
{
    private readonly SetCommand _set = new("TYPE NAME or TYPE/NAME, then KEY=VALUE to set, KEY- to remove, or - to read standard input");
    private readonly Option<string> _containers = SetCommand.Containers();
    private readonly Option<string[]> _env =
        new("--env", "-e") { Description = "a change as a flag; can be repeated", HelpName = "KEY=VALUE" };
    private readonly Option<string?> _from =
        new("--from") { Description = "ConfigMap or Secret whose keys become variables", HelpName = "TYPE/NAME" };
    private readonly Option<string[]> _keys = new("--keys") { Description = "take only these keys of --from" };
    private readonly Option<string?> _prefix = new("--prefix") { Description = "prefix for the names of the variables" };
    private readonly Option<bool> _list = new("--list") { Description = "display the variables, and change nothing" };
    private readonly Option<bool> _overwrite =
        new("--overwrite") { Description = "allow existing values to be overwritten", DefaultValueFactory = _ => true };

    public static Command Build()
    {
        var env = new SetEnvCommand();
        var command = new Command("env", "Update the environment variables of a pod template")
        {
            env._containers, env._env, env._from, env._keys, env._prefix, env._list, env._overwrite,
        };
        return env._set.Verb(command, env.RunAsync);
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (query, words) = ObjectChoice.SplitChanges(_set.Choice.Query(arguments), "environment",
            word => word == "-" || ObjectChoice.IsPair(word));
        if (arguments.GetValue(_list) && _set.Write.HasFormat(arguments))
            throw new CommandException("--list and --output may not be specified together");
        words.InsertRange(0, arguments.GetValue(_env) ?? []);
        if (words.Contains("-") && query.Files.Contains("-"))
            throw new CommandException("standard input cannot be used for multiple arguments");
        var changes = EnvChanges.Parse(words, Console.In);
        changes = changes.With(await ReferencesAsync(session, arguments, query, cancellationToken), arguments.GetValue(_prefix));
        return await SetCommand.ForEachAsync(session, query,
            (_, chosen) => ChangeAsync(session, arguments, chosen, changes, cancellationToken), cancellationToken);
    }

    private async Task ChangeAsync(ApiSession session, ParseResult arguments, ChosenObject chosen, EnvChanges changes,
        CancellationToken cancellationToken)
    {
        var (spec, pattern, address) = (SetCommand.SpecOf(chosen), arguments.GetValue(_containers)!, chosen.Address);
        var containers = SetCommand.Matching(spec, pattern);
        if (containers.Count == 0)
        {
            await Console.Error.WriteLineAsync(
                $"Warning: {address.Type.Kind}/{address.Name} does not have any containers matching {GoText.Quote(pattern)}",
                CancellationToken.None);
        }

        if (!arguments.GetValue(_overwrite) && containers.Select(changes.Overwritten).FirstOrDefault(v => v is not null) is { } old)
            throw new CommandException(
                $"error: {address.InErrors} '{old.Name}' already has a value ({old.Value}), and --overwrite is false");
        if (!arguments.GetValue(_list))
        {
            await _set.SaveAsync(session, arguments, chosen, SetCommand.With(spec, containers, changes.Apply), "env updated",
                "failed to patch env update to pod template:", cancellationToken);
            return;
        }

        foreach (var container in containers.Select(changes.Apply))
        {
            await Console.Out.WriteLineAsync($"# {address.Type.Kind} {address.Name}, container {container.Name}", CancellationToken.None);
            foreach (var variable in container.Env ?? []) await Console.Out.WriteLineAsync(EnvChanges.Line(variable),
                CancellationToken.None);
        }
    }

    /// <summary>A variable for each key of <c>--from</c>, in the order of the keys.</summary>
    private async Task<List<EnvVar>> ReferencesAsync(ApiSession session, ParseResult arguments, ObjectQuery query,
        CancellationToken cancellationToken)
    {
        List<string> keys = [.. CommaLists.Split(arguments.GetValue(_keys))];
        List<EnvVar> variables = [];
        if (arguments.GetValue(_from) is not { Length: > 0 } from)
        {
            return keys.Count == 0
                ? variables
                : throw new CommandException("when specifying --keys, a configmap or secret must be provided with --from");
        }

        var sources = await ChosenObjects.ResolveAsync(session, query with { Words = [from] }, cancellationToken);
        await foreach (var (address, item, _) in sources.ReadAsync(ObjectReading.Live, cancellationToken))
        {
            if (address.Type is not { Group: "", Kind: "Secret" or "ConfigMap" })
                throw new CommandException("unsupported resource specified in --from");
            var all = (item["data"]?.AsObject() ?? []).Select(entry => entry.Key).Order(StringComparer.Ordinal);
            foreach (var key in all.Where(key => keys.Count == 0 || keys.Contains(key)))
            {
                var name = NotInName().Replace(key, "_").ToUpperInvariant();
                if (name != key) await Console.Error.WriteLineAsync($"Warning: key {key} transferred to {name}", CancellationToken.None);
                variables.Add(new EnvVar
                {
                    Name = name,
                    ValueFrom = address.Type.Kind == "Secret"
                        ? new() { SecretKeyRef = new() { Name = address.Name, Key = key } }
                        : new() { ConfigMapKeyRef = new() { Name = address.Name, Key = key } },
                });
            }
        }

        sources.Failures.ThrowFirst();
        return variables;
    }

    [GeneratedRegex("[^a-zA-Z0-9_]")]
    private static partial Regex NotInName();
}
