using System.CommandLine;
using System.Text;
using MiniKube.Cli.Mk.Doctor;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk status</c>. It shows the harms that <c>mk doctor</c> shows, and exits with 1 if there is one.</summary>
public static class StatusCommand
{
    private static readonly TimeSpan Sample = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    public static Command Build(TimeProvider time)
    {
        var watch = new Option<bool>("--watch", "-w") { Description = "refresh the table every two seconds" };
        var allNodes = new Option<bool>("--all-nodes")
        {
            Description = $"list every simulated node; by default, more than {NodeSummary.MaxListed} are summarized",
        };
        var state = StateOption.Create();
        var command = new Command("status", "Show the state, resource usage, role and health of every process and machine")
        {
            watch, allNodes, state,
        };
        command.WorksEverywhere();
        command.SetAction(async (result, cancellationToken) =>
        {
            var cluster = result.OpenCluster(state, time);
            var kind = cluster.Kind.Commands();
            while (result.GetValue(watch))
            {
                var (table, _) = await kind.ReadStatusAsync(cluster, Interval, result.GetValue(allNodes), time, cancellationToken);
                await StandardOutput.WriteAsync(Encoding.UTF8.GetBytes(TerminalText.Screen(table, time.GetUtcNow())), cancellationToken);
            }

            var (text, isHealthy) = await kind.ReadStatusAsync(cluster, Sample, result.GetValue(allNodes), time, cancellationToken);
            await Console.Out.WriteAsync(text, CancellationToken.None);
            return isHealthy ? 0 : 1;
        });
        return command;
    }

    /// <summary>A line if the cluster has the setting, and otherwise nothing.</summary>
    internal static string Tenancy(ClusterSpec spec) => spec.MultiTenant ? "Multi-tenant: the limits for tenants are on\n" : "";

    /// <param name="hidesReasons">During a mystery, which a finding would give away.</param>
    internal static (string Text, bool IsHealthy) Describe(Facts facts, bool hidesReasons)
    {
        var harms = Harms(facts, hidesReasons);
        var tables = facts.Machines.Count > 0 ? MachineTable.Full(facts.Machines, facts.ApiFailure, harms.Length > 0)
            : StatusTable.Full(facts.Processes, hidesReasons);
        tables += Tenancy(facts.Spec);
        if (facts.Spec.Disabled is { } disabled) tables += $"Disabled: {string.Join(", ", disabled)}\n";
        var rest = harms.Length == 0 && facts.Objects is null ? "The add-ons could not be checked, because the API has not responded.\n"
            : harms;
        return (tables + rest, rest.Length == 0);
    }

    /// <summary>Empty if there are none.</summary>
    internal static string Harms(Facts facts, bool hidesReasons)
    {
        var results = Examination.Of(facts);
        return results.Roots().Count == 0 ? "" : "The cluster is not healthy.\n" + (hidesReasons ? "" : Diagnosis.Harms(results));
    }
}
