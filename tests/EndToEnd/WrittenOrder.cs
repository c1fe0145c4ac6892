using Xunit.Sdk;
using Xunit.v3;

[assembly: TestMethodOrderer(typeof(MiniKube.EndToEnd.Tests.WrittenOrder))]

namespace MiniKube.EndToEnd.Tests;

/// <summary>Runs the tests of a class in the order in which they are written. They share a cluster, so a failure must be repeatable on
/// another machine, and xUnit's own order can differ between checkouts.</summary>
public sealed class WrittenOrder : ITestMethodOrderer
{
    public IReadOnlyCollection<T?> OrderTestMethods<T>(IReadOnlyCollection<T?> testMethods)
        where T : notnull, ITestMethod => [.. testMethods.OrderBy(method => (method as IXunitTestMethod)?.Method.MetadataToken)];
}
