using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Autoscaling;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk scale</c>: through the scale subresource, whatever the kind.</summary>
public sealed class ScaleCommand
{
    private const int MaxConflicts = 20;

    private readonly ObjectChoice _choice = new("TYPE NAME or TYPE/NAME", ChosenBy.Anything);
    private readonly WriteFlags _write = new(defaultManager: null);
    private readonly Option<int?> _replicas = new("--replicas") { Description = "new desired number of replicas" };
    private readonly Option<long?> _current =
        new("--current-replicas") { Description = "precondition for the current size; required for the resource to be scaled" };

    public static Command Build()
    {
        var scale = new ScaleCommand();
        var command = new Command("scale", "Set a new size for a deployment, replica set, or replication controller")
        {
            scale._replicas, scale._current,
        };
        return scale._write.Verb(scale._choice.AddTo(command), scale.RunAsync);
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var wanted = Words.Required(arguments, _replicas) ?? 0;
        if (wanted < 0) throw new CommandException("The --replicas=COUNT flag is required, and COUNT must be greater than or equal to 0");
        if (arguments.GetValue(_current) < -1)
            throw new CommandException("The --current-replicas must specify an integer of -1 or greater");
        var objects = await ChosenObjects.ResolveAsync(session, _choice.QueryOfSelectorOrAll(arguments), cancellationToken);
        var found = await objects.ReadAsync(ObjectReading.UnlessInFile, cancellationToken).ToListAsync(cancellationToken);
        if (found.Count == 0 && objects.Failures.Count == 0) throw new CommandException("no objects passed to scale");
        var patch = new JsonObject { ["spec"] = new JsonObject { ["replicas"] = wanted } };
        foreach (var (address, item, _) in found)
        {
            if (!_write.DryRun.IsClient(arguments)) await ScaleAsync(session, arguments, address, patch, cancellationToken);

            // Other kinds may keep the number in another field.
            await _write.PrintAsync(arguments, address.Type, address.Type.Group is "" or "apps" ? MergePatch.Apply(item, patch) : item,
                "scaled" + _write.DryRun.Suffix(arguments));
        }

        return await objects.Failures.ReportAsync();
    }

    /// <summary>With a precondition, it updates the version that it has checked.</summary>
    private async Task ScaleAsync(ApiSession session, ParseResult arguments, ObjectAddress address, JsonObject patch,
        CancellationToken cancellationToken)
    {
        var path = $"{address.PathOf("scale")}?{_write.Query(arguments)}";
        if (arguments.GetValue(_current) is not (>= 0 and var expected))
        {
            await session.SendAsync(HttpMethod.Patch, path, patch, PatchMediaTypes.Merge, cancellationToken);
            return;
        }

        for (var conflicts = 0; ; conflicts++)
        {
            var scale = await session.GetAsync(address.PathOf("scale"), cancellationToken);
            var now = ApiJson.FromDocument<Scale>(scale).Spec?.Replicas ?? 0;
            if (now != expected) throw new CommandException($"Expected replicas to be {expected}, was {now}");
            try
            {
                await session.SendAsync(HttpMethod.Put, path, MergePatch.Apply(scale, patch), null, cancellationToken);
                return;
            }
            catch (StatusException e) when (e.IsConflict && conflicts < MaxConflicts)
            {
                // The object has changed since it was checked.
            }
        }
    }
}
