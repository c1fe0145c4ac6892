using System.Buffers.Binary;
using System.Net;

namespace MiniKube.ControlPlane.CloudControllerManager.Providers.Local;

/// <summary>Gives each owner one address, which others may share. Released addresses are given again as late as possible, because
/// clients may still use them for the owner before. Not safe for concurrent use.</summary>
public sealed class AddressPool
{
    private readonly IReadOnlyList<IPNetwork> _networks;
    private readonly Dictionary<string, List<string>> _owners = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _addresses = new(StringComparer.Ordinal);
    private readonly Queue<string> _free;

    public AddressPool(IReadOnlyList<IPNetwork> networks)
    {
        _networks = networks;
        _free = new Queue<string>(networks.SelectMany(Addresses).Distinct(StringComparer.Ordinal));
        Size = _free.Count;
    }

    public int Size { get; }

    /// <summary>The owner's address. It keeps the one it has, unless it asks for another.</summary>
    /// <param name="requested">The address it must be, or empty.</param>
    /// <param name="shown">Addresses that other Services still have in their status, and so get the traffic for.</param>
    /// <param name="mayShareWith">Takes another owner; null if the address cannot be shared.</param>
    /// <exception cref="CloudException">There is none for it.</exception>
    public string Take(string owner, string requested = "", IReadOnlySet<string>? shown = null, Predicate<string>? mayShareWith = null)
    {
        var has = _addresses.GetValueOrDefault(owner);
        if (has is not null && (requested.Length == 0 || requested == has) && CanJoin(has, owner, mayShareWith)) return has;
        if (requested.Length > 0 && !IsOpen(requested)) throw Refusal(requested, shown);
        if (requested.Length == 0)
        {
            requested = _owners.Keys.Concat(_free).FirstOrDefault(IsOpen)
                ?? throw new CloudException($"all {Size} addresses of the pool {this} are in use");
        }

        Release(owner);
        Give(requested, owner);
        return requested;

        bool IsOpen(string address) => shown?.Contains(address) != true && CanJoin(address, owner, mayShareWith);
    }

    /// <summary>Records which address an owner has. An address that is not in the pool, or that it cannot share, is ignored.</summary>
    public void Restore(string owner, string address, Predicate<string>? mayShareWith = null)
    {
        if (!_addresses.ContainsKey(owner) && CanJoin(address, owner, mayShareWith)) Give(address, owner);
    }

    public void Release(string owner)
    {
        if (!_addresses.Remove(owner, out var address)) return;
        _owners[address].Remove(owner);
        if (_owners[address].Count > 0) return;

        _owners.Remove(address);
        _free.Enqueue(address);
    }

    public void ReleaseAllExcept(IEnumerable<string> owners)
    {
        foreach (var owner in _addresses.Keys.Except(owners, StringComparer.Ordinal).ToList()) Release(owner);
    }

    public override string ToString() => string.Join(", ", _networks);

    private CloudException Refusal(string address, IReadOnlySet<string>? shown) =>
        new(_owners.ContainsKey(address) || shown?.Contains(address) == true
            ? $"the address {address} is in use by another Service. To share it, both need the same metallb.io/allow-shared-ip, "
                + "different ports, and the same selector unless both have externalTrafficPolicy: Cluster"
            : $"the address {address} is not in the pool {this}");

    /// <summary>An owner has to fit only with the earlier ones, so a later one never drives it away.</summary>
    private bool CanJoin(string address, string owner, Predicate<string>? mayShareWith) => _owners.TryGetValue(address, out var owners)
        ? owners.TakeWhile(other => other != owner).All(other => mayShareWith?.Invoke(other) == true)
        : _free.Contains(address, StringComparer.Ordinal);

    private void Give(string address, string owner)
    {
        for (var i = _free.Count; i > 0; i--)
            if (_free.Dequeue() is var next && next != address) _free.Enqueue(next);
        _owners[address] = [.. _owners.GetValueOrDefault(address) ?? [], owner];
        _addresses[owner] = address;
    }

    private static IEnumerable<string> Addresses(IPNetwork network)
    {
        var first = BinaryPrimitives.ReadUInt32BigEndian(network.BaseAddress.GetAddressBytes());
        for (var i = 0u; i < 1u << (32 - network.PrefixLength); i++)
        {
            var bytes = new byte[4];
            BinaryPrimitives.WriteUInt32BigEndian(bytes, first + i);
            yield return new IPAddress(bytes).ToString();
        }
    }
}
