using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Cli.Mk.Drills.Scenarios;

/// <summary>The certificates are replaced by some that expire at once, and renewed just in time.</summary>
internal static class CertificateDrill
{
    private static readonly TimeSpan Validity = TimeSpan.FromSeconds(25);

    public static Drill Drill { get; } = new("certificates", "All certificates are about to expire", """
        `mk doctor` warns of it. Every component reads its renewed certificate from the same file, so nothing is
        restarted, and nothing happens when the old ones expire.
        """,
        async drill =>
        {
            var before = await StartsAsync(drill);
            TimeSpan expiry;
            try
            {
                await drill.BreakAsync($"certs renew --validity={Validity.TotalSeconds:0}s");
                expiry = drill.Now + Validity;
                await drill.DetectedAsync("`mk doctor` warns, and names the repair", drill.Says("doctor", "mk certs renew"));
                // The Leases are renewed in this time, so every component has begun to use its short-lived certificate.
                await drill.StayAsync(expiry - (Validity * 0.6) - drill.Now);
            }
            finally
            {
                // The runner repairs processes and faults, but not this.
                await drill.RepairAsync("certs renew");
            }

            await drill.RecoveredAsync("writes succeed with the renewed certificates", drill.Works(RequestKind.Write));
            await drill.StayAsync(expiry + TimeSpan.FromSeconds(1) - drill.Now);
            await AfterExpiryAsync(drill);
            drill.Check("no process was restarted", before.SequenceEqual(await StartsAsync(drill)));
        });

    /// <summary>Each command is a new process, which verifies the certificates that the servers present now.</summary>
    private static async Task AfterExpiryAsync(DrillRun drill)
    {
        var app = new App("after-expiry");
        await drill.SeenAsync("the old ones have expired; the store accepts connections", drill.Says("store alarms list", "no alarms"));
        await drill.ServeAsync(app);
        var pod = (await drill.PodsAsync(app))[0].Name;
        await drill.SeenAsync("`mk exec` reaches it through an API server and a kubelet",
            drill.Says($"exec -n {DrillWorkload.Namespace} {pod} -- hostname", pod));
    }

    private static async Task<IReadOnlyList<(int? Pid, int Restarts)>> StartsAsync(DrillRun drill) =>
        [.. (await drill.StatusAsync()).Select(p => (p.Pid, p.Restarts))];
}
