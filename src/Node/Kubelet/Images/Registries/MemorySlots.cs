using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Node.Kubelet.Images.Registries;

/// <summary>Limits a step of pulls that needs much memory: to one for each namespace, and to a total for the node. Thread-safe.</summary>
public sealed class MemorySlots(int perNode)
{
    private readonly KeyedLocks _namespaces = new(), _node = new(perNode);

    public Claim For(string ns) => new(this, ns);

    /// <summary>Holds a slot from the first time that it is required until it is disposed. Not thread-safe.</summary>
    public sealed class Claim(MemorySlots slots, string ns) : IDisposable
    {
        private IDisposable? _ofNamespace, _ofNode;

        public async Task RequireAsync(CancellationToken cancellationToken)
        {
            _ofNamespace ??= await slots._namespaces.EnterAsync(ns, cancellationToken);
            _ofNode ??= await slots._node.EnterAsync("", cancellationToken);
        }

        public void Dispose()
        {
            _ofNode?.Dispose();
            _ofNamespace?.Dispose();
            _ofNode = _ofNamespace = null;
        }
    }
}
