using System.CommandLine;
using MiniKube.Cli.Mk.Doctor;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk doctor</c>. The exit code is 1 if something does not work now; warnings do not change it.</summary>
public static class DoctorCommand
{
    public static Command Build(TimeProvider time)
    {
        var output = new Option<string?>("--output", "-o")
        {
            Description = "output format: prometheus, the number of findings of each check",
            HelpName = "FORMAT",
        }.AcceptOnlyFromAmong("prometheus");
        var state = StateOption.Create();
        var command = new Command("doctor", "Find what is wrong or risky in the cluster, and how to fix it") { output, state };
        command.SetAction(async (result, cancellationToken) =>
        {
            var cluster = LocalCluster.Open(ClusterPaths.From(result.GetValue(state)), time);
            var findings = Examination.Of(await FactsReader.ReadAsync(cluster, time, cancellationToken));
            await Console.Out.WriteAsync(result.GetValue(output) is null ? Diagnosis.Text(findings) : Diagnosis.Metrics(findings));
            return findings.SelectMany(f => f.Findings).Any(f => f.Severity == Severity.Error) ? 1 : 0;
        });
        return command;
    }
}
