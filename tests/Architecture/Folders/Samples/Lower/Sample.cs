using System.Diagnostics;

namespace MiniKube.Architecture.Tests.Folders.Samples.Lower;

/// <summary>Uses each type of the folder above in one way, and without a <c>using</c> line.</summary>
[DebuggerTypeProxy(typeof(InAttribute))]
internal sealed class Sample : IAsBase
{
    public static Func<Task<object>> Later => async () => await Task.FromResult<object>(new InClosure());

    public static int Count() => new List<AsArgument[]>().Count + AsConstant.Size + (int)AsEnumMember.Some + Source.Create().Size;
}
