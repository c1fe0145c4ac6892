using System.Net;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Local;

/// <summary>The answers of one session. Safe for concurrent use.</summary>
internal sealed class Answers(IReadOnlyList<AnswerRule> rules)
{
    private readonly Lock _gate = new();
    private readonly List<(string Namespace, string Name)> _invented = [];
    private readonly HashSet<int> _called = [];

    public bool IsEmpty => rules.Count == 0;

    /// <summary>The local ports of the answers to which no connection has been led.</summary>
    public IReadOnlyList<int> Uncalled
    {
        get
        {
            lock (_gate) return [.. rules.Select(rule => rule.LocalPort).Except(_called)];
        }
    }

    public void RecordCall(int localPort)
    {
        lock (_gate) _called.Add(localPort);
    }

    /// <returns>The local port of the first rule that matches, or null.</returns>
    public int? Find(string kind, string ns, string name, int port) =>
        rules.FirstOrDefault(rule => rule.Port == port && rule.Names(kind, ns, name))?.LocalPort;

    /// <summary>Gives an address of 198.19.0.0/16 to a Service that has none, or that does not exist.</summary>
    /// <returns>Null if no rule names the Service.</returns>
    public string? InventAddress(string ns, string service)
    {
        if (!rules.Any(rule => rule.Names(AnswerRule.OfService, ns, service))) return null;
        lock (_gate)
        {
            if (!_invented.Contains((ns, service))) _invented.Add((ns, service));
            var number = _invented.IndexOf((ns, service)) + 1;
            return number > ushort.MaxValue ? null : new IPAddress([198, 19, (byte)(number >> 8), (byte)number]).ToString();
        }
    }

    public (string Namespace, string Name)? ServiceAt(IPAddress address)
    {
        if (address.GetAddressBytes() is not [198, 19, var high, var low]) return null;
        lock (_gate) return (high << 8) + low is > 0 and var number && number <= _invented.Count ? _invented[number - 1] : null;
    }
}
