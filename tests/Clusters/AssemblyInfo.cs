// The tests of a class run one after another. Classes have clusters of their own, which share one host and the processors.
[assembly: Xunit.v3.Parallelization(MaxThreads = 3)]
