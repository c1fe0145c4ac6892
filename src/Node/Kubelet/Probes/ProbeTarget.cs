using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Probes;

/// <summary>What a probe is aimed at.</summary>
/// <param name="PodAddress">The pod's address, or the node's for a pod on its network.</param>
public sealed record ProbeTarget(Pod Pod, Container Container, string ContainerId, string PodAddress)
{
    public IKubeObject Subject => Pod.Part(Container.Name);

    /// <summary>The number of a port given by number or by the name of a container port; null when there is none such.</summary>
    public int? Port(IntOrString port)
    {
        if (port.Text is null) return port.Int is > 0 and < 65536 ? port.Int : null;
        if (int.TryParse(port.Text, System.Globalization.CultureInfo.InvariantCulture, out var number)) return number;
        return Container.Ports?.FirstOrDefault(p => p.Name == port.Text)?.ContainerPortValue;
    }

    /// <summary>The outcome if <see cref="Port"/> finds none, in the words of Kubernetes.</summary>
    internal static ProbeOutcome UnknownPort(IntOrString port) => ProbeOutcome.Unknown(
        port.Text is null ? $"invalid port number: {port.Int}" : $"port \"{port.Text}\" not found");

    /// <summary>The pod can name any host, so the lookup counts against its namespace.</summary>
    /// <exception cref="SocketException">There is no such host, or it does not accept the connection.</exception>
    public async ValueTask<Stream> ConnectAsync(DnsEndPoint endpoint, CancellationToken cancellationToken) =>
        await RemoteAddress.ConnectAsync(endpoint, Pod.Namespace, _ => true, cancellationToken)
            ?? throw new SocketException((int)SocketError.HostNotFound);
}

/// <summary>Runs one kind of handler.</summary>
public interface IProber
{
    Task<ProbeOutcome> ProbeAsync(ProbeTarget target, Probe probe, TimeSpan timeout, CancellationToken cancellationToken);
}
