using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Cli.Mk.Commands.Verbs.Creating;

/// <summary><c>mk autoscale</c>: creates a HorizontalPodAutoscaler for an object of any kind that can be scaled.</summary>
internal sealed class AutoscaleCommand
{
    private readonly ObjectChoice _choice = new("TYPE NAME... or TYPE/NAME...", ChosenBy.Files);
    private readonly WriteFlags _write = new("kubectl-autoscale");
    private readonly Option<string?> _name = new("--name") { Description = "name of the autoscaler (default: that of the object)" };
    private readonly Option<int?> _min = new("--min") { Description = "lower limit for the number of pods" };
    private readonly Option<int?> _max = new("--max") { Description = "upper limit for the number of pods; required" };
    private readonly Option<string?> _cpu = new("--cpu") { Description = "target for the average CPU use, such as 70% or 500m" };
    private readonly Option<string?> _memory = new("--memory") { Description = "target for the average memory use, such as 60% or 200Mi" };
    private readonly Option<int?> _cpuPercent = new("--cpu-percent") { Description = "the same as --cpu with a percentage" };

    public static Command Build()
    {
        var scale = new AutoscaleCommand();
        var command = new Command("autoscale", "Auto-scale a deployment, replica set, stateful set, or replication controller")
        {
            scale._name, scale._min, scale._max, scale._cpu, scale._memory, scale._cpuPercent,
        };
        return scale._write.Verb(scale._choice.AddTo(command), scale.RunAsync);
    }

    /// <param name="text">A percentage of the request, or a quantity. A bare number is in millicores or mebibytes.</param>
    internal static JsonObject Metric(string resource, string text)
    {
        text = text.Trim();
        JsonObject target;
        if (text.EndsWith('%'))
        {
            if (!int.TryParse(text[..^1], NumberStyles.None, CultureInfo.InvariantCulture, out var percent))
                throw new CommandException($"invalid percentage value: {text[..^1]}");
            target = new JsonObject { ["type"] = "Utilization", ["averageUtilization"] = percent };
        }
        else
        {
            var unit = text is not [.., >= '0' and <= '9'] ? "" : resource == "cpu" ? "m" : "Mi";
            if (!Quantity.TryParse(text + unit, out var quantity)) throw new CommandException($"invalid resource {resource} value: {text}");
            target = new JsonObject { ["type"] = "AverageValue", ["averageValue"] = quantity.Canonical().Text };
        }

        return new JsonObject { ["type"] = "Resource", ["resource"] = new JsonObject { ["name"] = resource, ["target"] = target } };
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var limits = Limits(arguments);
        var type = BuiltInResources.ForKind("autoscaling/v2", "HorizontalPodAutoscaler")!;
        var objects = await _choice.ResolveAsync(session, arguments, cancellationToken);
        return await objects.ForEachAsync(ObjectReading.UnlessInFile, async target =>
        {
            var (scaled, _, name) = target.Address;
            await RequireScaleAsync(session, scaled, cancellationToken);
            var spec = limits.DeepClone();
            spec["scaleTargetRef"] = new JsonObject { ["apiVersion"] = scaled.ApiVersion, ["kind"] = scaled.Kind, ["name"] = name };
            var item = Generator.Object(type.ApiVersion, type.Kind, arguments.GetValue(_name) is { Length: > 0 } own ? own : name);
            item["spec"] = spec;
            item["status"] = new JsonObject { ["currentMetrics"] = null, ["desiredReplicas"] = 0 };
            await _write.PrintAsync(arguments, type, await _write.CreateAsync(session, arguments, type, item, cancellationToken),
                (_write.DryRun.IsClient(arguments) ? "created" : "autoscaled") + _write.DryRun.Suffix(arguments));
        }, "no objects passed to autoscale", cancellationToken);
    }

    /// <summary>The spec without its target.</summary>
    private JsonObject Limits(ParseResult arguments)
    {
        var (min, max) = (arguments.GetValue(_min) ?? -1, Words.Required(arguments, _max));
        if (max < 1) throw new CommandException($"--max=MAXPODS is required and must be at least 1, max: {max}");
        if (max < min) throw new CommandException($"--max=MAXPODS must be larger or equal to --min=MINPODS, max: {max}, min: {min}");
        var cpu = arguments.GetValue(_cpu);
        if (arguments.GetValue(_cpuPercent) is > 0 and var percent)
            cpu = string.IsNullOrEmpty(cpu) ? $"{percent}%" : throw new CommandException("--cpu-percent and --cpu are mutually exclusive");
        JsonArray metrics = [];
        if (cpu is { Length: > 0 }) metrics.Add((JsonNode)Metric("cpu", cpu));
        if (arguments.GetValue(_memory) is { Length: > 0 } memory) metrics.Add((JsonNode)Metric("memory", memory));
        var spec = new JsonObject { ["maxReplicas"] = max };
        if (min > 0) spec["minReplicas"] = min;
        if (metrics.Count > 0) spec["metrics"] = metrics;
        return spec;
    }

    private static async Task RequireScaleAsync(ApiSession session, ResourceType type, CancellationToken cancellationToken)
    {
        var served = ApiJson.FromDocument<APIResourceList>(await session.GetAsync(type.Root, cancellationToken));
        if (served.Resources.Any(r => r.Name == type.Plural + "/scale")) return;
        throw new CommandException($"cannot autoscale a {type.Kind}: could not find scale subresource for "
            + $"{type.Group}/{type.Version}, Resource={type.Plural} in discovery information");
    }
}
