using System.Net.NetworkInformation;

namespace MiniKube.Machinery.Hosting;

/// <summary>Lists the network interfaces of a machine on which they come and go, as those of pods do.</summary>
public static class NetworkLinks
{
    internal const int Attempts = 10;

    public static NetworkInterface[] All() => All(NetworkInterface.GetAllNetworkInterfaces);

    internal static NetworkInterface[] All(Func<NetworkInterface[]> list)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return list();
            }
            catch (ArgumentException) when (attempt < Attempts)
            {
                // If a link is deleted meanwhile, .NET overwrites some of the addresses that it has read, and then fails to parse them.
            }
        }
    }
}
