using System.Net;
using System.Net.Sockets;
using MiniKube.Twins.Tests.Common;
using MiniKube.Twins.Tests.Scheduler.Original;

namespace MiniKube.Twins.Tests.Dns;

/// <summary>Asks the original, which has the Corefile of kubeadm with a user's lines.</summary>
internal static class CoreDns
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public static async Task<Response[]> AskAsync(string program, ApiProcesses api, Corefile corefile)
    {
        await using var upstream = new StandInServer();
        var address = new IPEndPoint(IPAddress.Loopback, Ports.Take());
        var file = $"{api.Folder}/Corefile";
        await File.WriteAllTextAsync(file, Text(corefile.Lines, address.Port, api.Kubeconfig).Replace("UPSTREAM", $"{upstream.Address}",
            StringComparison.Ordinal));
        using var process = api.Start(program, "coredns.log", "-conf", file);
        try
        {
            while (!await IsReadyAsync(address))
            {
                if (process.HasExited) throw new InputException(await File.ReadAllTextAsync($"{api.Folder}/coredns.log"));
                await Task.Delay(100);
            }

            List<Response> responses = [];
            foreach (var question in corefile.Questions) responses.Add(DnsText.Read(await AskAsync(address, question)));
            return [.. responses];
        }
        finally
        {
            process.Kill();
        }
    }

    /// <summary>A block can have only one cache.</summary>
    private static string Text(string lines, int port, string kubeconfig) => $$"""
        .:{{port}} {
            bind 127.0.0.1
            errors
            {{lines}}
            kubernetes cluster.local in-addr.arpa ip6.arpa {
                kubeconfig {{kubeconfig}} c
                pods insecure
                fallthrough in-addr.arpa ip6.arpa
                ttl 30
            }
            forward . UPSTREAM {
                max_concurrent 1000
            }
            {{(lines.StartsWith("cache", StringComparison.Ordinal) ? "" : "cache 30")}}
        }
        """;

    private static async Task<bool> IsReadyAsync(IPEndPoint server)
    {
        try
        {
            return DnsText.Read(await AskAsync(server, new Question("kubernetes." + DnsInputs.Zone, "A", Question.OverTcp))).Records != "";
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static async Task<byte[]> AskAsync(IPEndPoint server, Question question)
    {
        using var limit = new CancellationTokenSource(Patience);
        if (question.Size != Question.OverTcp)
        {
            using var udp = new UdpClient();
            await udp.SendAsync(DnsText.Query(question), server, limit.Token);
            return (await udp.ReceiveAsync(limit.Token)).Buffer;
        }

        using var tcp = new TcpClient();
        await tcp.ConnectAsync(server, limit.Token);
        await tcp.GetStream().WriteAsync(StandInServer.Framed(DnsText.Query(question)), limit.Token);
        return await StandInServer.ReadAsync(tcp.GetStream(), limit.Token);
    }
}
