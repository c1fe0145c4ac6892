namespace MiniKube.Node.Kubelet.Registration;

/// <summary>Keeps the chains of <c>--make-iptables-util-chains</c>, which the reload of a firewall can remove.</summary>
internal sealed class IptablesChains(TimeProvider time, ILogger log)
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await NodeScript.RunAsync("iptables-chains.sh").WaitAsync(cancellationToken);
            }
            catch (IOException e)
            {
                log.IptablesChainsFailed(e.Message);
            }
            await Task.Delay(Period, time, cancellationToken);
        }
    }
}
