using System.Security.Cryptography;
using System.Text;

namespace MiniKube.Testing.Inputs;

/// <summary>One of several searches that share the faults between them.</summary>
/// <param name="Number">From 1 to <paramref name="Count"/>.</param>
internal sealed record Shard(int Number, int Count)
{
    /// <summary>Each search plans its own faults, and timing can add or drop one. So a fault's shard depends on no other fault.</summary>
    public bool Has(string faultName) => BitConverter.ToUInt32(SHA256.HashData(Encoding.UTF8.GetBytes(faultName))) % Count == Number - 1;
}
