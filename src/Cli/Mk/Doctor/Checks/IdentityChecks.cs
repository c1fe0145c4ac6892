using System.Globalization;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>What this machine needs before any of its processes can be reached and trusted: its address, the time, and its certificates.
/// </summary>
internal static class IdentityChecks
{
    private const string SetClock = "set the clock, for example with `sudo timedatectl set-ntp true`";

    public static IEnumerable<Finding> HasItsAddress(Facts facts) => facts.Machine.Standing switch
    {
        Standing.Copy => [Copy(facts)],
        Standing.Moved or Standing.Unproven => [LostAddress(facts)],
        _ => [],
    };

    public static IEnumerable<Finding> ClockFitsCertificates(Facts facts)
    {
        var intact = facts.CertificateFiles.Where(c => c.Damaged is null).OrderByDescending(c => c.IsAuthority).ToList();
        if (intact.Find(c => facts.Now < c.Start || (c.IsAuthority && facts.Now > c.End)) is not { } invalid) yield break;
        var subject = invalid.IsAuthority ? "the cluster's authority" : $"the certificate {invalid.Name}";
        yield return new Finding(
            $"the clock of this machine is {(facts.Now < invalid.Start ? "before the start" : "after the end")} of {subject}",
            $"It shows {Date(facts.Now)}, and {subject} is valid from {Date(invalid.Start)} to {Date(invalid.End)}, so connections fail.",
            $"{SetClock}, and then: mk up" + (invalid.IsAuthority || facts.IsWorker ? "" : "; if the clock is right: mk certs renew"));
    }

    public static IEnumerable<Finding> CertificatesAreIntact(Facts facts) =>
        from file in facts.CertificateFiles
        where file.Damaged is not null
        select new Finding($"{file.Damaged} is {(file.IsLostFolder ? "missing" : "damaged")}",
            "The processes that need it cannot start, or cannot connect.",
            file.IsLostFolder ? ClusterKeys.HowToRegain : facts.Kind.CertificateFix(file, facts))
        { Role = file.IsLostFolder ? Role.Harm : null }.At(facts.OwnPlaces());

    private static Finding Copy(Facts facts) => new(
        $"this machine is a copy of {facts.Plan.NodeName(1)}, which runs at {facts.Plan.NodeIp(1)}",
        "It has the original's files and keys, but takes no part in the cluster. A reset here does not affect the original.",
        "sudo mk reset; to add this machine to the cluster, then join it with another --name");

    private static Finding LostAddress(Facts facts)
    {
        var isAlone = !facts.IsWorker && facts.Machines.Count(m => m.Machine.IsControlPlane) == 1;
        var ifCopy = facts.Machine.Standing == Standing.Moved ? ""
            : $"if this is a copy of {facts.Plan.NodeName(1)}, only run `sudo mk reset` here. Otherwise, ";
        return new Finding($"this machine no longer has the address {facts.Plan.NodeIp(1)}",
            "Its processes listen there, and the other machines look for it there. Either fix keeps its volumes and backups.",
            $"{ifCopy}give it that address again, and make it a fixed one; or "
                + (isAlone ? "move the cluster to its new address: sudo mk init --address NEW" : facts.ResetAndJoin()));
    }

    private static string Date(DateTimeOffset date) => date.UtcDateTime.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);
}
