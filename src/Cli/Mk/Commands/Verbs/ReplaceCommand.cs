using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Commands.Verbs.Changing;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Applying;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk replace -f FILE</c>: updates whole objects, or with <c>--force</c> deletes them and creates them again.</summary>
internal sealed class ReplaceCommand(TimeProvider time)
{
    private static readonly TimeSpan UsualTimeout = TimeSpan.FromMinutes(5);

    private readonly ObjectChoice _choice = new(description: null, ChosenBy.Files);
    private readonly WriteFlags _write = new("kubectl-replace");
    private readonly ValidateOption _validate = new();
    private readonly DeleteOptions _deleting = new();
    private readonly Option<string?> _subresource = PatchCommand.Subresource();
    private readonly Option<bool> _force =
        new("--force") { Description = "delete the objects with what they own, and create them again" };

    public static Command Build(TimeProvider time)
    {
        var replace = new ReplaceCommand(time);
        var command = new Command("replace", "Replace whole objects with those of files, where apply would merge them")
        {
            replace._force, replace._validate.Option, replace._subresource,
        };
        return replace._write.Verb(replace._deleting.AddTo(replace._choice.AddTo(command)), replace.RunAsync);
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var deletion = await _deleting.ReadAsync(arguments);
        var query = _choice.QueryOfFiles(arguments, _validate.IsOn(arguments));
        var isForced = arguments.GetValue(_force);
        if (!isForced && deletion.GracePeriod >= 0) throw new CommandException("--grace-period must have --force specified");
        if (!isForced && _deleting.Timeout.Read(arguments) != TimeSpan.Zero)
            throw new CommandException("--timeout must have --force specified");
        if (isForced && _write.DryRun.Suffix(arguments).Length > 0)
            throw new CommandException("--dry-run can not be used when --force is set");
        if (isForced && arguments.GetValue(_subresource) is { Length: > 0 })
            throw new CommandException("mk cannot use --subresource with --force, which deletes whole objects");
        var objects = await ChosenObjects.ResolveAsync(session, query, cancellationToken);
        return isForced
            ? await RecreateAsync(session, arguments, objects, deletion, cancellationToken)
            : await objects.ForEachAsync(ObjectReading.None, chosen => UpdateAsync(session, arguments, chosen, cancellationToken),
                ifNone: null, cancellationToken);
    }

    /// <summary>A manifest without a resource version replaces whichever version there is.</summary>
    private async Task UpdateAsync(ApiSession session, ParseResult arguments, ChosenObject chosen, CancellationToken cancellationToken)
    {
        var (address, item) = (chosen.Address, LastApplied.Renew(chosen.Item, chosen.Address.Namespace));
        try
        {
            if (!_write.DryRun.IsClient(arguments))
            {
                var path = address.PathOf(arguments.GetValue(_subresource));
                if (string.IsNullOrEmpty((string?)item["metadata"]!["resourceVersion"]) && await VersionAsync(path) is { } version)
                    item["metadata"]!["resourceVersion"] = version;
                item = await session.SendAsync(HttpMethod.Put, $"{path}?{Query(arguments)}", item, null, cancellationToken);
            }
        }
        catch (StatusException e)
        {
            throw Failures.While("replacing", chosen.File, e);
        }

        await _write.PrintAsync(arguments, address.Type, item, "replaced" + _write.DryRun.Suffix(arguments));

        async Task<string?> VersionAsync(string path)
        {
            try
            {
                return (string?)(await session.GetAsync(path, cancellationToken))["metadata"]?["resourceVersion"];
            }
            catch (StatusException)
            {
                return null; // the update says what is wrong, or creates the object
            }
        }
    }

    /// <summary>Unlike kubectl, which would leave objects deleted, this deletes nothing if a file cannot be read or an object is invalid.
    /// It restores an object whose successor is refused all the same.</summary>
    private async Task<int> RecreateAsync(ApiSession session, ParseResult arguments, ChosenObjects objects, Deletion deletion,
        CancellationToken cancellationToken)
    {
        var found = await objects.ReadAsync(ObjectReading.None, cancellationToken).ToListAsync(cancellationToken);
        foreach (var chosen in found)
        {
            await objects.Failures.TryAsync(() =>
                Deletion.RequireValidAsync(session, CreatePath(chosen.Address, arguments), chosen.Item, cancellationToken));
        }

        if (objects.Failures.Count > 0) return await objects.Failures.ReportAsync();
        if (found.Count == 0) throw new CommandException("no objects passed to replace");
        if (found.CountBy(chosen => chosen.Address.Path).FirstOrDefault(same => same.Value > 1).Key is { } twice)
            throw new CommandException($"the files have {found.First(chosen => chosen.Address.Path == twice).Address.Display} twice");
        List<(ChosenObject Chosen, JsonObject? Original)> all = [], deleted = [];
        foreach (var chosen in found) all.Add((chosen, await ObjectAddress.TryGetAsync(session, chosen.Address, cancellationToken)));
        foreach (var pair in all)
        {
            await objects.Failures.TryAsync(async () =>
            {
                await DeleteAsync(session, arguments, pair.Chosen, deletion, cancellationToken);
                deleted.Add(pair);
            });
        }

        using var limit = DurationOption.Limit(_deleting.Timeout.Read(arguments) is { Ticks: not 0 } span ? span : UsualTimeout);
        foreach (var ((address, manifest, _), original) in deleted)
        {
            await objects.Failures.TryAsync(async () =>
            {
                var uid = (string?)original?["metadata"]?["uid"];
                await Deletion.WaitAsync(new ObjectWatch(session, time), address, uid, limit.Token, cancellationToken);
                var created = await Deletion.RecreateAsync(address, LastApplied.Renew(manifest, address.Namespace), original,
                    item => session.CreateFromManifestAsync(CreatePath(address, arguments), item, cancellationToken));
                await _write.PrintAsync(arguments, address.Type, created, "replaced");
            });
        }

        return await objects.Failures.ReportAsync();
    }

    private string CreatePath(ObjectAddress address, ParseResult arguments) => $"{address.Type.Path(address.Namespace)}?{Query(arguments)}";

    private async Task DeleteAsync(ApiSession session, ParseResult arguments, ChosenObject chosen, Deletion deletion,
        CancellationToken cancellationToken)
    {
        try
        {
            await deletion.SendAsync(session, chosen.Address, cancellationToken);
            await Console.Out.WriteLineAsync(
                _write.Format(arguments) == "name" ? chosen.Address.Display : DeleteOptions.Outcome(chosen.Address, isForced: false),
                CancellationToken.None);
        }
        catch (StatusException e)
        {
            if (!e.IsNotFound) throw Failures.While("deleting", chosen.File, e);
        }
    }

    private string Query(ParseResult arguments) => $"{_write.Query(arguments)}&{_validate.Query(arguments)}";
}
