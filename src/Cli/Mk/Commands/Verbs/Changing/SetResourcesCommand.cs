using System.CommandLine;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.Cli.Mk.Commands.Verbs.Changing;

/// <summary><c>mk set resources TYPE/NAME --limits=cpu=1,memory=1Gi --requests=cpu=100m</c>.</summary>
internal sealed class SetResourcesCommand
{
    private readonly SetCommand _set = new("TYPE NAME... or TYPE/NAME...");
    private readonly Option<string> _containers = SetCommand.Containers();
    private readonly Option<string?> _limits = new("--limits") { Description = "limits of each container, such as cpu=1,memory=1Gi" };
    private readonly Option<string?> _requests = new("--requests") { Description = "requests of each container, such as cpu=100m" };

    public static Command Build()
    {
        var resources = new SetResourcesCommand();
        var command = new Command("resources", "Update the resource requests and limits of a pod template")
        {
            resources._containers, resources._limits, resources._requests,
        };
        return resources._set.Verb(command, resources.RunAsync);
    }

    private static Dictionary<string, Quantity> Parse(string? text)
    {
        Dictionary<string, Quantity> amounts = [];
        foreach (var pair in string.IsNullOrEmpty(text) ? [] : text.Split(','))
        {
            if (pair.Split('=') is not [var name, var amount])
                throw new CommandException($"Invalid argument syntax {pair}, expected <resource>=<value>");
            try
            {
                amounts[name] = Quantity.Parse(amount).Canonical();
            }
            catch (FormatException e)
            {
                throw new CommandException(e.Message);
            }
        }

        return amounts;
    }

    private static IReadOnlyDictionary<string, Quantity>? Merged(IReadOnlyDictionary<string, Quantity>? old,
        Dictionary<string, Quantity> given) =>
        given.Count == 0 ? old : given.Concat(old?.Where(amount => !given.ContainsKey(amount.Key)) ?? []).ToDictionary();

    private Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (limits, requests) = (Parse(arguments.GetValue(_limits)), Parse(arguments.GetValue(_requests)));
        if (limits.Count + requests.Count == 0)
            throw new CommandException("you must specify an update to requests or limits (in the form of --requests/--limits)");
        return SetCommand.ForEachAsync(session, _set.Choice.Query(arguments), (_, chosen) =>
        {
            var spec = SetCommand.SpecOf(chosen);
            var containers = SetCommand.Matching(spec, arguments.GetValue(_containers)!);
            if (containers.Count == 0)
                throw new CommandException($"error: unable to find container named {arguments.GetValue(_containers)}");
            spec = SetCommand.With(spec, containers, container => container with
            {
                Resources = (container.Resources ?? new()) with
                {
                    Limits = Merged(container.Resources?.Limits, limits),
                    Requests = Merged(container.Resources?.Requests, requests),
                },
            });
            return _set.SaveAsync(session, arguments, chosen, spec, "resource requirements updated",
                "failed to patch resources update to pod template", cancellationToken);
        }, cancellationToken);
    }
}
