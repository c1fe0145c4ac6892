using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.Store.Protections;

/// <summary>The limits that etcd does not have. They are not counted, and errors keep etcd's words, which clients compare.</summary>
internal static class LimitsBeyondEtcd
{
    public static readonly Limit Page = new("store-page-size", RangeReader.PageBytes, "bytes")
    {
        Rule = "The values in the response to a range request with a limit. The page ends early and has `more` set, so the client "
            + "continues after the last key as usual.",
        InKubernetes = "etcd returns as many keys as the request allows.",
    };

    public static readonly Limit Puts = new("store-puts-per-transaction", KeyVersion.MaxPutsPerRevision, "keys")
    {
        Rule = "The keys that one transaction puts, including those of nested transactions. A larger one fails with etcd's error for "
            + "too many operations.",
        InKubernetes = "etcd limits only the operations of each level, and the size of the request.",
    };
}
