using System.Buffers.Binary;
using System.Net;

namespace MiniKube.ControlPlane.CloudControllerManager.Providers.Local;

/// <summary>Gives each owner one address. Released addresses are given again as late as possible, because clients may still use them for
/// the owner before. Not safe for concurrent use.</summary>
public sealed class AddressPool
{
    private readonly IReadOnlyList<IPNetwork> _networks;
    private readonly Dictionary<string, string> _owners = new(StringComparer.Ordinal);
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
    /// <exception cref="CloudException">There is none for it.</exception>
    public string Take(string owner, string requested = "", IReadOnlySet<string>? shown = null)
    {
        var has = _addresses.GetValueOrDefault(owner);
        if (has is not null && (requested.Length == 0 || requested == has)) return has;
        if (requested.Length > 0) Require(requested, shown);
        else requested = _free.FirstOrDefault(a => shown?.Contains(a) != true)
            ?? throw new CloudException($"all {Size} addresses of the pool {this} are in use");
        Release(owner);
        Give(requested, owner);
        return requested;
    }

    /// <summary>Records which address an owner has. An address that is not in the pool, or that another owner has, is ignored.</summary>
    public void Restore(string owner, string address)
    {
        if (!_addresses.ContainsKey(owner) && IsFree(address)) Give(address, owner);
    }

    public void Release(string owner)
    {
        if (!_addresses.Remove(owner, out var address)) return;
        _owners.Remove(address);
        _free.Enqueue(address);
    }

    public void ReleaseAllExcept(IEnumerable<string> owners)
    {
        foreach (var owner in _addresses.Keys.Except(owners, StringComparer.Ordinal).ToList()) Release(owner);
    }

    public override string ToString() => string.Join(", ", _networks);

    private void Require(string address, IReadOnlySet<string>? shown)
    {
        if (_owners.ContainsKey(address) || shown?.Contains(address) == true)
            throw new CloudException($"the address {address} is in use by another Service");
        if (!IsFree(address)) throw new CloudException($"the address {address} is not in the pool {this}");
    }

    private bool IsFree(string address) => _free.Contains(address, StringComparer.Ordinal);

    private void Give(string address, string owner)
    {
        for (var i = _free.Count; i > 0; i--)
            if (_free.Dequeue() is var next && next != address) _free.Enqueue(next);
        (_owners[address], _addresses[owner]) = (owner, address);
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
