using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Autoscaling;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk scale</c>: through the scale subresource, whatever the kind.</summary>
public static class ScaleCommand
{
    public static Command Build()
    {
        var choice = new ObjectChoice("TYPE NAME or TYPE/NAME");
        var replicas = new Option<int?>("--replicas") { Description = "new desired number of replicas" };
        var current =
            new Option<int?>("--current-replicas")
            {
                Description = "precondition for the current size; required for the resource to be scaled",
            };
        var dryRun = new DryRunOption();
        var command =
            choice.AddTo(
                new Command("scale", "Set a new size for a deployment, replica set, or replication controller") { replicas, current });
        dryRun.AddTo(command);
        return new Connection().Verb(command, async (session, arguments, cancellation) =>
        {
            var wanted = Words.Required(arguments, replicas) ?? 0;
            if (wanted < 0)
                throw Words.Mistake(arguments, "The --replicas=COUNT flag is required, and COUNT must be greater than or equal to 0");
            var failures = 0;
            foreach (var address in await choice.AddressesAsync(session, arguments, [], cancellation))
            {
                try
                {
                    await ScaleAsync(session, address, wanted, arguments.GetValue(current),
                        dryRun.IsClient(arguments) ? null : dryRun.Query(arguments), cancellation);
                    await Console.Out.WriteLineAsync($"{address.Display} scaled{dryRun.Suffix(arguments)}");
                }
                catch (StatusException e)
                {
                    failures++;
                    await Console.Error.WriteLineAsync(e.IsNotFound && e.Status.Details?.Name == address.Name
                        ? $"error: no objects passed to scale {e.Status.Message}"
                        : ErrorText.Of(e));
                }
            }

            return failures == 0 ? 0 : 1;
        });
    }

    /// <param name="query">Null sends nothing.</param>
    private static async Task ScaleAsync(ApiSession session, ObjectAddress address, int wanted, int? expected, string? query,
        CancellationToken cancellationToken)
    {
        await session.GetAsync(address.Path, cancellationToken);
        var path = address.Path + "/scale";
        if (expected is not null)
        {
            var now = (await session.GetAsync<Scale>(path, cancellationToken)).Spec?.Replicas ?? 0;
            if (now != expected) throw new CommandException($"Expected replicas to be {expected}, was {now}");
        }

        var patch = new JsonObject { ["spec"] = new JsonObject { ["replicas"] = wanted } };
        if (query is not null)
            await session.SendAsync(HttpMethod.Patch, $"{path}?fieldManager=kubectl&{query}".TrimEnd('&'), patch,
                "application/merge-patch+json", cancellationToken);
    }
}
