namespace MiniKube.Simulation.Tests.Raft;

/// <summary>The state machine: a digest of everything applied. Members must have the same digest at the same index.</summary>
/// <param name="Index">The last applied index.</param>
/// <param name="Digest">The digest of all entries up to it.</param>
internal readonly record struct SimState(ulong Index, ulong Digest)
{
    public static SimState Empty => new(0, 14695981039346656037);

    public SimState Apply(in Entry entry)
    {
        ulong digest = (Digest ^ entry.Index ^ (entry.Term << 32)) * 1099511628211;
        foreach (byte b in entry.Data.Span) digest = (digest ^ b) * 1099511628211;
        return new SimState(entry.Index, digest);
    }
}
