using System.CommandLine;
using System.Globalization;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Pki;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk certs check-expiration</c> and <c>mk certs renew</c>, like <c>kubeadm certs</c>.</summary>
public static class CertsCommand
{
    public static Command Build(TimeProvider time) =>
        new("certs", "Show and renew the certificates of the cluster") { CheckExpiration(time), Renew(time) };

    private static Command CheckExpiration(TimeProvider time)
    {
        var state = StateOption.Create();
        var command = new Command("check-expiration", "Show when each certificate expires") { state };
        command.WorksEverywhere();
        command.SetAction(async (result, _) =>
        {
            var paths = result.OpenCluster(state, time).Paths;
            var (now, all) = (time.GetUtcNow(), CertificateInventory.Read(paths));
            await Console.Out.WriteLineAsync(TextTable.Format(["CERTIFICATE", "EXPIRES", "RESIDUAL TIME", "CERTIFICATE AUTHORITY"],
                all.Where(c => c.Authority is not null)
                    .Select(c => new[] { c.Name, Date(c.Expires), Left(c.Expires - now), c.Authority! })), CancellationToken.None);
            await Console.Out.WriteAsync(TextTable.Format(["CERTIFICATE AUTHORITY", "EXPIRES", "RESIDUAL TIME"],
                all.Where(c => c.Authority is null).Select(c => new[] { c.Name, Date(c.Expires), Left(c.Expires - now) })),
                CancellationToken.None);
        });
        return command;
    }

    private static Command Renew(TimeProvider time)
    {
        var state = StateOption.Create();
        var validity = new Option<string>("--validity")
        {
            Description = "for how long the new certificates are valid",
            DefaultValueFactory = _ => "8760h",
            HelpName = "DURATION",
        };
        var command = new Command("renew", "Renew all certificates except those of the authorities; nothing is restarted")
        {
            validity, state,
        };
        command.RequiresRoot().WorksEverywhere();
        command.SetAction(async (result, cancellationToken) =>
        {
            var cluster = result.OpenCluster(state, time);
            var period = ShortDuration.Parse(result.GetValue(validity)!);
            if (period <= TimeSpan.Zero) throw new CommandException("--validity must be more than 0");
            var progress = new Progress(Console.Error, time);
            if (cluster.Spec.IsWorker)
            {
                await RenewWorkerAsync(cluster, cluster.Spec.RequireMachine(), period, time, cancellationToken);
                return;
            }

            var pki = new ClusterPki(cluster.Paths, time, progress) { Validity = period };
            var renewed = pki.Renew(cluster.Plan.Certificates);
            await cluster.Kind.Commands().RenewContextAsync(cluster.Paths, progress, cancellationToken);
            await Console.Out.WriteLineAsync($"{renewed} certificates renewed", CancellationToken.None);
            if (pki.HasSkippedNode) throw new CommandException("some nodes still have their old certificates");
        });
        return command;
    }

    private static async Task RenewWorkerAsync(LocalCluster cluster, MachineSpec worker, TimeSpan validity, TimeProvider time,
        CancellationToken cancellationToken)
    {
        if (validity < TimeSpan.FromMinutes(10) || validity > TimeSpan.FromDays(365))
            throw new CommandException("on a worker, --validity must be between 10m and 8760h, because the cluster signs its certificates");
        await using var node = cluster.ConnectAsNode();
        await new NodeCredentials(worker, cluster.Paths, time) { Validity = validity }.RenewAsync(node, cancellationToken);
        await Console.Out.WriteLineAsync("3 certificates renewed", CancellationToken.None);
    }

    private static string Date(DateTimeOffset date) => date.ToString("MMM dd, yyyy HH:mm 'UTC'", CultureInfo.InvariantCulture);

    private static string Left(TimeSpan left) => left < TimeSpan.Zero ? "<invalid>" : Age.Short(left);
}
