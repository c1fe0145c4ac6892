using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk label</c> and <c>mk annotate</c>: <c>KEY=VALUE</c> sets, <c>KEY-</c> removes.</summary>
public sealed class MetadataCommands
{
    private readonly ObjectChoice _choice = new("TYPE NAME... or TYPE/NAME..., then KEY=VALUE or KEY-");
    private readonly Option<bool> _overwrite = new("--overwrite") { Description = "allow existing values to be overwritten" };
    private readonly Option<bool> _list = new("--list") { Description = "display the current labels or annotations" };
    private readonly DryRunOption _dryRun = new();
    private readonly string _member;
    private readonly string _noun;

    private MetadataCommands(string member, string noun) => (_member, _noun) = (member, noun);

    public static Command Label() => new MetadataCommands("labels", "label").Build("label", "Update the labels on a resource");

    public static Command Annotate() =>
        new MetadataCommands("annotations", "annotation").Build("annotate", "Update the annotations on a resource");

    private Command Build(string verb, string description)
    {
        var command = _choice.AddTo(new Command(verb, description) { _overwrite, _list });
        _dryRun.AddTo(command);
        return new Connection().Verb(command, RunAsync);
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var words = _choice.All(arguments);
        var changes = words.SkipWhile(w => !IsChange(w)).ToList();
        if (changes.Count == 0 && !arguments.GetValue(_list)) throw new CommandException($"at least one {_noun} update is required");
        var failures = 0;
        foreach (var address in await _choice.AddressesAsync(session, arguments, changes, cancellationToken))
        {
            try
            {
                await ChangeAsync(session, arguments, address, changes, cancellationToken);
            }
            catch (Exception e) when (e is StatusException or CommandException)
            {
                failures++;
                await Console.Error.WriteLineAsync(e is StatusException status ? ErrorText.Of(status) : "error: " + e.Message);
            }
        }

        return failures == 0 ? 0 : 1;
    }

    private async Task ChangeAsync(ApiSession session, ParseResult arguments, ObjectAddress address, List<string> words,
        CancellationToken cancellationToken)
    {
        var current = (await session.GetAsync(address.Path, cancellationToken))["metadata"]?[_member] as JsonObject ?? [];
        var changes = await ChangesAsync(words, current, arguments.GetValue(_overwrite));
        if (changes.Count > 0 && !_dryRun.IsClient(arguments))
        {
            var patch = new JsonObject { ["metadata"] = new JsonObject { [_member] = changes.DeepClone() } };
            await session.SendAsync(HttpMethod.Patch,
                $"{address.Path}?fieldManager=kubectl-{_noun}&{_dryRun.Query(arguments)}".TrimEnd('&'), patch,
                "application/merge-patch+json", cancellationToken);
        }

        if (arguments.GetValue(_list))
        {
            foreach (var (key, value) in current.OrderBy(p => p.Key, StringComparer.Ordinal))
                await Console.Out.WriteLineAsync($"{key}={(string?)value}");
            return;
        }

        await Console.Out.WriteLineAsync($"{address.Display} {Outcome(changes, current)}{_dryRun.Suffix(arguments)}");
    }

    private string Outcome(JsonObject changes, JsonObject current)
    {
        if (_noun == "annotation") return "annotated";
        var differs = changes.Any(c => (string?)current[c.Key] != (string?)c.Value);
        if (!differs) return "not labeled";
        return changes.All(c => c.Value is null) ? "unlabeled" : "labeled";
    }

    private static bool IsChange(string word) => word.Contains('=', StringComparison.Ordinal) || (word.EndsWith('-') && word.Length > 1);

    private async Task<JsonObject> ChangesAsync(List<string> words, JsonObject current, bool overwrite)
    {
        var changes = new JsonObject();
        List<string> clashes = [];
        foreach (var word in words)
        {
            var equals = word.IndexOf('=');
            var key = equals < 0 ? word[..^1] : word[..equals];
            if (equals >= 0 && !overwrite && (string?)current[key] is { } old && old != word[(equals + 1)..])
                clashes.Add($"'{key}' already has a value ({old})");
            if (equals < 0 && current[key] is null)
            {
                if (_noun == "label") await Console.Out.WriteLineAsync($"label \"{key}\" not found.");
                continue;
            }

            changes[key] = equals < 0 ? null : word[(equals + 1)..];
        }

        if (clashes.Count == 0) return changes;
        throw new CommandException(_noun == "label"
            ? $"{clashes[0]}, and --overwrite is false"
            : $"--overwrite is false but found the following declared annotation(s): {string.Join("; ", clashes)}");
    }
}
